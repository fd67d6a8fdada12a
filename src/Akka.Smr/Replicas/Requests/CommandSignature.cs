using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Replicas;

/// <summary>
/// The commands that share a type, a serializer, a manifest and a variant. A member that can run one is assumed to be able to run all.
/// </summary>
internal sealed class CommandSignature(long number, byte[] head, ulong variant)
{
    private readonly Dictionary<Identity, SupportAnswer> _answers = [];

    /// <summary>The id under which members are asked about this signature.</summary>
    public long Number => number;

    /// <summary>The payload prefix that all these commands share.</summary>
    public ReadOnlySpan<byte> Head => head;

    /// <inheritdoc cref="StateMachines.Decisions.RequiredMessage.Variant" />
    public ulong Variant => variant;

    /// <summary>
    /// True once such a command has been admitted as vetted in this term. This is irrevocable: a member that joins or returns with a
    /// version that cannot run it finds it in the log and stops there.
    /// </summary>
    public bool IsAdmitted { get; set; }

    /// <summary>True if no further answer can affect these commands.</summary>
    public bool IsSettled => IsAdmitted && Missing.Count == 0 && !(LacksConfirmation && Kept is { Count: > 0 });

    /// <summary>True if a member had not confirmed the commands at the last check.</summary>
    public bool LacksConfirmation { get; set; }

    /// <summary>The <see cref="StateMachines.Fidelity.KeptMembers"/>; null for an event, and until the members are asked.</summary>
    public IReadOnlyList<string>? Kept { get; set; }

    /// <summary>The admission pass in which this signature was last checked.</summary>
    public long CheckedInPass { get; set; }

    /// <summary>Names a member that cannot run these commands, and the reason; null if none is known.</summary>
    public string? Objection { get; set; }

    /// <summary>The kept members that another node lacks, each with that node's name. A command that fills one is rejected.</summary>
    public List<(string Member, string? Node)> Missing { get; } = [];

    /// <summary>Returns a member's answer about this signature.</summary>
    public SupportAnswer AnswerOf(Identity member)
    {
        if (!_answers.TryGetValue(member, out var answer))
            _answers[member] = answer = new SupportAnswer();
        return answer;
    }

    /// <summary>Returns true if the answers so far neither reject these commands nor show that a commit quorum can run them.</summary>
    /// <remarks>Witnesses run nothing, and count as able.</remarks>
    public bool LacksQuorum(RaftReplica leader) => !IsAdmitted && Objection is null && leader.Configuration?.CanCommit(
        member => member.Identity == leader.Self || member.IsWitness || AnswerOf(member.Identity).Objection is "") == false;
}
