using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Simulation.Checkers;

/// <summary>
/// Checks that configurations follow joint consensus (§4.3), one change at a time, and never before the first commit of a leader's term
/// (§4.1). Also checks that each member uses the last configuration in its log, committed or not.
/// </summary>
internal sealed class ConfigurationRule
{
    private readonly Dictionary<EntryId, Configuration> _known = [];

    /// <summary>The configuration that an entry carries. Each is decoded once.</summary>
    public Configuration Read(Entry entry)
    {
        if (_known.TryGetValue(entry.Id, out var known))
            return known;
        var configuration = ConfigurationCodec.TryDecode(entry.Payload.Span)
            ?? throw new RuleViolationException(nameof(ConfigurationRule), $"configuration entry {entry.Id} cannot be read");
        _known.Add(entry.Id, configuration);
        return configuration;
    }

    /// <summary>The configuration of an entry that was read before, or null.</summary>
    public Configuration? Find(EntryId id) => _known.GetValueOrDefault(id);

    /// <summary>One configuration follows another in a log.</summary>
    public static void CheckSuccessor(EntryId at, Configuration before, Configuration after)
    {
        var was = Majority.Voters(before, outgoing: false);
        var isNow = Majority.Voters(after, outgoing: false);
        var leaves = Majority.Voters(after, outgoing: true);
        var allowed = (before.IsJoint, after.IsJoint) switch
        {
            (true, true) => false,
            (true, false) => was == isNow,
            (false, true) => was == leaves,
            (false, false) => was == isNow,
        };
        if (!allowed || after.CommitQuorum != before.IncomingCommitQuorum)
            throw new RuleViolationException(nameof(ConfigurationRule), $"configuration {at} '{after}' follows '{before}'");
        if (isNow == 0)
            throw new RuleViolationException(nameof(ConfigurationRule), $"configuration {at} '{after}' has no voters");
    }

    /// <summary>A leader appends a new configuration.</summary>
    /// <param name="at">The id of the new entry.</param>
    /// <param name="waitsFor">The later of the previous configuration entry and the leader's no-op.</param>
    /// <param name="isCommitted">True if <paramref name="waitsFor"/> is committed.</param>
    public static void OnAppend(EntryId at, EntryId waitsFor, bool isCommitted)
    {
        if (!isCommitted)
            throw new RuleViolationException(
                nameof(ConfigurationRule), $"configuration {at} is appended while {waitsFor} is not committed");
    }

    /// <summary>Checks the active configuration of a member that has no write in flight.</summary>
    /// <param name="disk">The member.</param>
    /// <param name="active">The index of the active configuration.</param>
    /// <param name="lastInLog">The last configuration entry above the log's base; zero for none.</param>
    /// <param name="ofBase">The index of the configuration as of the log's base.</param>
    /// <param name="lastIndex">The last index submitted to storage.</param>
    public static void CheckActive(int disk, long active, long lastInLog, long ofBase, long lastIndex)
    {
        // Entries after the last submitted index exist only in the member's memory.
        if (active > lastIndex)
            return;
        var expected = lastInLog > 0 ? lastInLog : ofBase;
        if (active != expected)
            throw new RuleViolationException(
                nameof(ConfigurationRule), $"disk {disk} acts by configuration {active}, and the last in its log is {expected}");
    }
}
