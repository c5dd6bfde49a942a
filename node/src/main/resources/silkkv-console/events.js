// Events as sentences.

import { clock, sentence, words } from "./format.js";

function silence({ silent_millis: millis, last_heard_by: witness }, node, time) {
  const since = witness ? `; ${witness} last heard it at ${clock(time - millis)}` : millis ? ` since ${clock(time - millis)} or earlier` : "";
  return `It does not answer ${node}${since}`;
}

/** By kind: a title and a detail, from the event's details, its node, its shard or group, and its time. */
const TEXTS = new Map(Object.entries({
  node_down: (d, node, _, time) => [`Node ${d.node} is down`, silence(d, node, time)],
  node_up: (d, node) => [`Node ${d.node} is back`, `Reported by ${node}`],
  first_start: (d, node) => [`${node} has ${d.as === "founder" ? "founded" : "joined"} the cluster`],
  node_slow: (d) => [`Node ${d.node} is slow (${d.reason})`, sentence(d.detail)],
  node_slow_ended: (d) => [`Node ${d.node} is no longer marked slow`],
  link_cut: (d) => [`${d.node} cannot reach ${d.to}`, "Other nodes can"],
  link_cut_ended: (d) => [`The link from ${d.node} to ${d.to} no longer counts as cut`],
  abdicated: (d, node, id) => [`${node} gave up the leadership of group ${id}`, d.cause === "apply" ? "It was far behind in applying its log" : `${d.cause === "replication" ? "It could not commit" : "Its disk stalled"} for ${d.stalled_millis} ms`],
  leader_changed: (d, _, id) => [`${d.leader} leads group ${id}`],
  transfer_started: (d, node, id) => [`${node} offers the leadership of group ${id} to ${d.to}`],
  transfer_ended: (d, node, id) =>
    d.outcome === "taken"
      ? [`${node} handed the leadership of group ${id} to ${d.to}`, `in ${d.millis} ms`]
      : [`${d.to} did not take the leadership of group ${id}`, d.outcome],
  members_changed: (d, _, id) => [`Group ${id} has voters on ${d.voters.replaceAll(",", ", ")}`],
  roster_changed: (d, _, id) => [`Shards of group ${id} changed`, d.change],
  split: (d, _, id) => [`Shard ${id} was split`, `The new shard is ${d.new_shard}`],
  placement: (d) => [sentence(d.action), d.reason],
  install_started: (d, node, id) => [`${node} copies group ${id} from ${d.from}`],
  install_failed: (d, node, id) => [`${node} could not copy group ${id} from ${d.from}`, d.cause],
  installed: (_, node, id) => [`${node} has installed a copy of group ${id}`],
  damaged: (d, node, id) => [`Shard ${id} is damaged on ${node}`, d.cause],
  repair_started: (d, node, id) => [`${node} repairs shard ${id} from ${d.from}`],
  repair_failed: (d, node, id) => [`${node} could not repair shard ${id} yet`, d.cause],
  repaired: (_, node, id) => [`Shard ${id} is repaired on ${node}`],
  log_cut: (d, node, id) => [`${node} cut off an unreadable part of the log of group ${id}`, `${words(d.state)}, at ${d.at}`],
  vote_banned: (d, node, id) => [`${node} does not vote in group ${id} until it has caught up`, d.cause],
  votes_again: (_, node, id) => [`${node} votes again in group ${id}`],
  removed: (_, node, id) => [`The replica of shard ${id} has left ${node}`],
}));

/** Title and detail. A node of a newer release may have kinds that are unknown here. */
export function eventText({ nodeId, event }) {
  const details = event.details.map(({ name, value }) => [name, value]);
  return TEXTS.get(event.kind)?.(Object.fromEntries(details), nodeId, event.shardId, event.unixMillis)
    ?? [`${sentence(words(event.kind))} on ${nodeId}`, details.map(([name, value]) => `${words(name)} ${value}`).join(", ")];
}
