package io.silkkv.raftsm.sim;

import io.silkkv.raftsm.member.PeerSpec;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A configuration of a modelled group.
 *
 * @param current Raft addresses by peer id
 * @param previous those of the voters that are being replaced; empty when none are
 * @param index of its entry
 */
record Voters(SortedMap<String, String> current, SortedMap<String, String> previous, long index) {
  static Voters of(List<PeerSpec> peers) {
    SortedMap<String, String> addresses = new TreeMap<>();
    peers.forEach(peer -> addresses.put(peer.peerId(), peer.raftAddress()));
    return new Voters(addresses, new TreeMap<>(), -1);
  }

  boolean isJoint() {
    return !previous.isEmpty();
  }

  boolean contains(String peerId) {
    return current.containsKey(peerId) || previous.containsKey(peerId);
  }

  SortedMap<String, String> all() {
    SortedMap<String, String> all = new TreeMap<>(previous);
    all.putAll(current);
    return all;
  }

  boolean hasMajority(Predicate<String> agrees) {
    return hasMajority(current, agrees) && (!isJoint() || hasMajority(previous, agrees));
  }

  private static boolean hasMajority(Map<String, String> voters, Predicate<String> agrees) {
    int count = 0;
    for (String voter : voters.keySet()) {
      count += agrees.test(voter) ? 1 : 0;
    }
    return 2 * count > voters.size();
  }
}
