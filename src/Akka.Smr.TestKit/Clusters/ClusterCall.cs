using Akka.Smr.TestKit.Linearizability;
using Akka.Smr.TestKit.StateMachines;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>What a client asked, and was told in the end, however often it had to ask.</summary>
internal sealed class ClusterCall
{
    public required object Message { get; init; }

    public required bool IsQuery { get; init; }

    /// <summary>The client's session, and the call's number in it, of a command.</summary>
    public required (string Session, long Sequence) Key { get; init; }

    /// <summary>When it was first sent, in the one order of all that clients do.</summary>
    public required long InvokedAt { get; init; }

    /// <summary>When its answer came, in the same order; as good as never for one without.</summary>
    public long ReturnedAt { get; set; } = long.MaxValue;

    /// <summary>Done also if the state machine has refused it, or thrown: then <see cref="Answer"/> says so.</summary>
    public Outcome Outcome { get; set; }

    public Answer Answer { get; set; }

    /// <summary>What its client would have thrown.</summary>
    public Exception? Failure { get; set; }

    public bool IsOpen { get; set; } = true;

    public override string ToString() => $"{Message} ({(Outcome == Outcome.Done ? Answer.ToString() : "outcome unknown")})";
}
