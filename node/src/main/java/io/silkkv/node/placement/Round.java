package io.silkkv.node.placement;

import io.silkkv.node.config.ClusterSettings;
import io.silkkv.router.placement.Figures;
import io.silkkv.router.placement.PlacementSettings;
import io.silkkv.router.placement.Plan;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.Sighting;
import java.time.Duration;
import java.util.Map;

/**
 * What one round of the coordinator saw and decided.
 *
 * @param statuses of the nodes that answered
 * @param silences the last sightings of the others
 */
record Round(
    Plan plan,
    Figures figures,
    PlacementSettings settings,
    ClusterSettings.Agreement agreement,
    Soundings soundings,
    Map<String, NodeStatus> statuses,
    Map<String, Sighting> silences,
    Duration watched) {}
