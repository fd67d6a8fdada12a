namespace Akka.Smr.StateMachines;

/// <summary>The value that a handler returns to reject its command without having changed the state.</summary>
internal sealed record CommandFailure(string Reason);
