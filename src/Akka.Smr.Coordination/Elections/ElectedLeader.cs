namespace Akka.Smr.Coordination.Elections;

/// <summary>The current leader of an election.</summary>
/// <param name="Value">The value that the leader has proclaimed.</param>
/// <param name="Token">The leader's fencing token, greater than that of every earlier leader.</param>
public sealed record ElectedLeader(string Value, long Token);
