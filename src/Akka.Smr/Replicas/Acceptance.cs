using Akka.Actor;

namespace Akka.Smr.Replicas;

/// <summary>An operator's request to accept this member's changed results. It outlives the incarnation that received it.</summary>
/// <param name="Id">Identifies the acceptance in the log.</param>
/// <param name="Requester">The recipient of the reply.</param>
internal sealed record Acceptance(long Id, IActorRef Requester);
