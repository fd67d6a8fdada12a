using Akka.Smr.TestKit.Linearizability;
using Akka.Smr.TestKit.StateMachines;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>One client call and its final result, across all retries.</summary>
internal sealed class ClusterCall
{
    public required object Message { get; init; }

    public required bool IsQuery { get; init; }

    /// <summary>For a command, the client's session and the call's sequence number in it.</summary>
    public required (string Session, long Sequence) Key { get; init; }

    /// <summary>The position of the first send in the total order of all client events.</summary>
    public required long InvokedAt { get; init; }

    /// <summary>The position of the reply in the same order, or <see cref="long.MaxValue"/> if there was none.</summary>
    public long ReturnedAt { get; set; } = long.MaxValue;

    /// <summary>
    /// The outcome. It is also Done if the state machine refused the call or threw; <see cref="Answer"/> then shows the failure.
    /// </summary>
    public Outcome Outcome { get; set; }

    public Answer Answer { get; set; }

    /// <summary>The exception that the client would have thrown.</summary>
    public Exception? Failure { get; set; }

    public bool IsOpen { get; set; } = true;

    public override string ToString() => $"{Message} ({(Outcome == Outcome.Done ? Answer.ToString() : "outcome unknown")})";
}
