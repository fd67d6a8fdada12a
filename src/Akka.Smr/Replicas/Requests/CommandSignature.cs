using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Replicas;

/// <summary>
/// The commands that share a type, a serializer, a manifest and a variant. A member that can run one is assumed to be able to run all.
/// </summary>
internal sealed class CommandSignature(long number, byte[] head, ulong variant)
{
    private readonly Dictionary<Identity, MemberAnswer> _answers = [];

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
    public bool IsSettled { get; set; }

    /// <summary>The admission pass in which this signature was last checked.</summary>
    public long CheckedInPass { get; set; }

    /// <summary>Names a member that cannot run these commands, and the reason; null if none is known.</summary>
    public string? Objection { get; set; }

    /// <summary>The kept members that another node lacks, each with that node's name. A command that fills one is rejected.</summary>
    public List<(string Member, string? Node)> Missing { get; } = [];

    /// <summary>Returns a member's answer about this signature.</summary>
    public MemberAnswer AnswerOf(Identity member)
    {
        if (!_answers.TryGetValue(member, out var answer))
            _answers[member] = answer = new MemberAnswer();
        return answer;
    }

    /// <summary>Returns true if a commit quorum can run these commands. Witnesses run nothing, and count as able.</summary>
    public bool IsConfirmedByQuorum(RaftReplica leader) => leader.Configuration?.CanCommit(
        member => member.Identity == leader.Self || member.IsWitness || AnswerOf(member.Identity).Objection is "") ?? true;

    /// <summary>One member's answer, and when to ask again.</summary>
    internal sealed class MemberAnswer
    {
        private TimeSpan _askAgainAt;
        private TimeSpan? _awaitedUntil;
        private bool _isOutdated;

        /// <summary>The reason why the member cannot run the commands; empty if it can, null if it has not answered.</summary>
        public string? Objection { get; private set; }

        /// <inheritdoc cref="CommandSupportResponse.Missing" />
        public IReadOnlyList<string> Missing { get; private set; } = [];

        public TimeSpan AnsweredAt { get; private set; }

        private bool IsFinal => Objection is "" && Missing.Count == 0;

        /// <summary>Records the member's answer.</summary>
        public void Record(CommandSupportResponse answer, TimeSpan now) =>
            (Objection, Missing, AnsweredAt, _isOutdated) = (answer.Objection, answer.Missing, now, false);

        /// <summary>Marks the answer as outdated, because the member may return with another version. An objection still holds.</summary>
        public void MarkOutdated()
        {
            if (!_isOutdated)
                (_isOutdated, _askAgainAt, _awaitedUntil) = (true, TimeSpan.Zero, null);
        }

        /// <summary>
        /// Returns true if the member should be asked now. A member that objects is asked repeatedly, because it may be upgraded.
        /// </summary>
        public bool IsToBeAsked(TimeSpan now, TimeSpan timeout)
        {
            if (IsFinal || now < _askAgainAt)
                return false;
            _askAgainAt = now + timeout;
            _awaitedUntil ??= _askAgainAt;
            return true;
        }

        /// <summary>
        /// Returns true if its answer is worth waiting for: its first answer, or the first after a possible version change.
        /// </summary>
        public bool IsAwaited(TimeSpan now) => !IsFinal && (Objection is null || _isOutdated) && now < _awaitedUntil;
    }
}
