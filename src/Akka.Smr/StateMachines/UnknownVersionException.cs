namespace Akka.Smr.StateMachines;

/// <summary>The group runs a state machine version that this node's code does not have.</summary>
internal sealed class UnknownVersionException(string why) : Exception(why);
