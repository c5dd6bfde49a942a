package io.silkkv.node.cluster.placement;

import io.silkkv.node.platform.config.ClusterSettings;
import io.silkkv.router.placement.PlacementSettings;
import io.silkkv.router.placement.PlacementStatistics;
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
record PlacementRound(
    Plan plan,
    PlacementStatistics statistics,
    PlacementSettings settings,
    ClusterSettings.Agreement agreement,
    ClusterStatistics measurements,
    Map<String, NodeStatus> statuses,
    Map<String, Sighting> silences,
    Duration watched) {}
