using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Simulation.World;

namespace Akka.Smr.Simulation.Checkers;

/// <summary>
/// Checks the commit rule. A leader commits an entry of its own term, and all entries before it, once it is durable on a quorum (§3.6.2,
/// §4.3, §10.2.1). A follower never commits an entry that no leader has committed or announced to it.
/// </summary>
internal sealed class CommitRule(LogMatching entries)
{
    private readonly Dictionary<(int Disk, long Term), List<(long Index, Configuration Configuration)>> _announced = [];

    /// <summary>The highest index that a leader has committed and that this checker has verified.</summary>
    public long Proven { get; private set; }

    /// <summary>A leader sends or acts on a commit index.</summary>
    /// <param name="term">The leader's term.</param>
    /// <param name="at">The leader's entry at that index.</param>
    /// <param name="configuration">The active configuration in the leader's log.</param>
    public void OnLeaderCommit(long term, EntryId at, Configuration configuration)
    {
        if (at.Index.Value <= Proven)
            return;
        if (at.Term.Value != term)
            throw new RuleViolationException(nameof(CommitRule), $"the leader of term {term} commits {at}, an entry of another term");
        if (!IsOnQuorum(at, configuration))
            throw new RuleViolationException(
                nameof(CommitRule),
                $"the leader of term {term} commits {at}, which is durable on {entries.DurableOn(at):b} only, of {configuration}");
        Proven = at.Index.Value;
    }

    /// <summary>A leader announces an index to a follower.</summary>
    public void OnAnnounced(int disk, long term, long index, Configuration configuration)
    {
        _announced.TryAdd((disk, term), []);
        _announced[(disk, term)].Add((index, configuration));
    }

    /// <summary>Returns the configuration in which an index was first announced to a follower; null if it was not.</summary>
    public Configuration? AnnouncedIn(int disk, long term, long index) =>
        _announced.GetValueOrDefault((disk, term))?.Find(one => one.Index >= index).Configuration;

    /// <summary>A member other than the leader acts on a commit index.</summary>
    public void OnFollowerCommit(int disk, long index)
    {
        if (index > Proven)
            throw new RuleViolationException(
                nameof(CommitRule), $"disk {disk} takes {index} for committed, and the leaders have committed {Proven}");
    }

    /// <summary>A member releases an entry for applying. The entry must be durable on that member's own disk (§10.2.1).</summary>
    public static void OnApply(int disk, EntryId at, ShadowLog durable)
    {
        if (!durable.Holds(at.Index.Value, at.Term.Value))
            throw new RuleViolationException(nameof(CommitRule), $"disk {disk} applies {at} before it is durable there");
    }

    /// <summary>Whether an entry is durable on a quorum.</summary>
    public bool IsOnQuorum(EntryId at, Configuration configuration) => Majority.Commits(configuration, entries.DurableOn(at));
}
