using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>Asks a node whether it still runs a projection or subscriber. The reply is a <see cref="RunnerSign"/>.</summary>
/// <param name="Name">The projection's name.</param>
/// <param name="Asker">Tells the askers of one node apart.</param>
internal sealed record ProbeRunner(string Name, string Asker) : IRegionMessage;

/// <summary>The state of a node's turn.</summary>
/// <param name="Asker">That of the <see cref="ProbeRunner"/>.</param>
/// <param name="Token">The token that the turn has last stored; null if the node has no turn.</param>
/// <param name="Checks">The number of times that the turn has found that token in the row since.</param>
internal sealed record RunnerSign(string Asker, long? Token, long Checks) : IRegionMessage;
