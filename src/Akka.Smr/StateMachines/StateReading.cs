using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines;

/// <summary>To the state machine: report what validators must agree on, at one position. The reply is <see cref="Readout"/>.</summary>
/// <param name="Queries">The queries to run. Equal states give equal bytes, also for collections in hash order.</param>
/// <param name="TryVersion">A version whose conversion is to be tried; zero for none.</param>
[ExtensionApi]
internal sealed record ReadState(IReadOnlyList<(string Caller, ReadOnlyMemory<byte> Payload)> Queries, int TryVersion) : ILocalMessage
{
    /// <summary>Once the answers have this size, the remaining queries get none.</summary>
    public const int MaxAnswerBytes = 4 << 20;
}

/// <summary>From the state machine: the digest chain, the times of the first timers and the answers to the queries at an index.</summary>
[ExtensionApi]
internal sealed record Readout(long Index, byte[] Digest, ReadOnlyMemory<long> Due, Outcome[] Answers, string? UpgradeFailure)
    : ILocalMessage
{
    /// <summary>The hashes of an actor's state by path; null for tables, which the digest covers.</summary>
    public Dictionary<ulong, ulong>? Hashes { get; init; }
}

/// <summary>To a validator's replica and its state machine: a quorum has the results that this incarnation had at an index.</summary>
[ExtensionApi]
internal sealed record ResultsConfirmed(object Incarnation, long Index) : ILocalMessage;
