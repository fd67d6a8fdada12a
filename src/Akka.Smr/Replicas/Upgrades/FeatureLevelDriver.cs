using Akka.Event;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Upgrades;

/// <summary>
/// Raises the group's feature level through the log, by <see cref="LevelRules"/>. The level of this release needs the announcements of all
/// members and of the listed nodes of the standby, so one node that is silent or holds the previous level keeps the group at that level.
/// </summary>
/// <param name="incarnation">The replica.</param>
/// <param name="isPaused">Returns true while the leader must log nothing, as during a cut.</param>
/// <param name="isTermNew">Returns true while the leader waits for the first replies of its term.</param>
internal sealed class FeatureLevelDriver(IReplicaIncarnation incarnation, Func<bool> isPaused, Func<bool> isTermNew) : ReplicaComponent
{
    private readonly ReplicaContext _host = incarnation.Host;
    private readonly SiteContext _sites = SiteContext.Of(incarnation.Host.Context.System);
    private readonly bool _hasStartedEmpty = incarnation.Core is { Configuration: not null, LastEntry.Index.Value: 0 };

    // Zero until the state machine has reported, and on a witness.
    private int _level;
    private TimeSpan? _readySince;
    private (Term Term, int Level) _proposal;

    /// <summary>The level of the applied log; zero until the state machine has reported.</summary>
    public int Level => _level;

    /// <inheritdoc cref="LevelRules.MayWrite" />
    public bool MayWrite => LevelRules.MayWrite(new LevelFacts { Applied = _level });

    private RaftReplica Core => incarnation.Core;

    private int Proposed => _proposal.Term == Core.Term ? _proposal.Level : 0;

    // The level that the group has once this leader's proposal is applied.
    private int ExpectedLevel => Math.Max(_level, Proposed);

    private bool IsNewGroup => Core.SnapshotId.Index == LogIndex.Zero && Core.VersionSeen <= 1;

    private ReplicaTimer CheckTimer => field ??= new(incarnation, Check);

    public override void OnLeaderReady()
    {
        _readySince = _host.Clock;
        Check();
    }

    public override void OnLeadershipLost() => _readySince = null;

    public override GroupStatus AddStatus(GroupStatus status) => status with
    {
        FeatureLevel = _level,
        FormatWarning = _readySince is not null && MayWrite && ExpectedLevel < FeatureLevels.Newest ? DescribeObstacles() : null,
    };

    /// <summary>Handles the state machine's progress, before the core learns of it.</summary>
    public void OnApplied(int level)
    {
        if (_host.IsFollowed && level > Math.Max(_sites.LoggedLevel, FeatureLevels.Previous))
            _sites.LoggedLevel = level;
        _host.Metrics.FeatureLevel = _level = Math.Max(level, FeatureLevels.Oldest);
    }

    /// <summary>Logs a higher level if the rules call for one. Called after each announcement of a member.</summary>
    public void Check()
    {
        if (!MayPropose(ExpectedLevel + 1))
            return;
        var facts = new LevelFacts(_level, Proposed, Lowest(Members()), Lowest(StandbyNodes()))
        {
            IsReady = _readySince is not null,
            IsNewGroup = IsNewGroup,
            IsTermNew = isTermNew(),
            IsPaused = isPaused(),
        };
        if (LevelRules.Next(facts) is { } level)
            Propose(level);
        if (incarnation.HasEnded)
            return;

        // The end of a pause or of the first wait sends no message. The standby announces its level to the site's actor, and a quiesced
        // group gets no further responses.
        if (facts.IsReady && ExpectedLevel < FeatureLevels.Previous)
            CheckTimer.Start(_host.Settings.Raft.HeartbeatInterval);
        else if (facts.OfMembers > ExpectedLevel && !CheckTimer.IsActive)
            CheckTimer.Start(_host.Settings.Raft.ElectionTimeoutMin);
    }

    /// <summary>Returns true if a command that needs the feature must wait, because the level is unknown or is about to rise.</summary>
    public bool IsUndetermined(Feature feature) => _level < feature.Level
        && (_readySince is not { } since || ExpectedLevel >= feature.Level || MayRiseSoon(feature.Level, since));

    /// <summary>On the leader, returns the reason why the group cannot use a feature, with the remedy; null if it can.</summary>
    public string? ObjectionTo(Feature feature) => _level >= feature.Level
        ? null
        : $"{feature.Name} needs feature level {FeatureLevels.Show(feature.Level)}. {DescribeObstacles() ?? "Try again shortly."}";

    private bool MayPropose(int level) => _host.AnnouncedLevel >= level && Core.Role == RoleKind.Leader;

    // A new leader may not have heard all members yet.
    private bool MayRiseSoon(int level, TimeSpan readySince) =>
        MayPropose(level) && _host.Clock < readySince + _host.Settings.Raft.ElectionTimeoutMin
        && Members().Concat(StandbyNodes()).All(node => node.Level == 0 || node.Level >= level);

    private void Propose(int level)
    {
        var isNew = IsNewGroup;
        if (!incarnation.TryLog(EntryKind.FeatureLevel, VersionChange.Encode(level)))
            return;
        _proposal = (Core.Term, level);
        if (!isNew)
        {
            _host.Announce(
                LogLevel.InfoLevel,
                $"the feature level rises to {FeatureLevels.Show(level)}, which rules out a rollback to an earlier release.");
        }
    }

    private string? DescribeObstacles()
    {
        var stays = $"The group stays at feature level {FeatureLevels.Show(_level)}";
        if (_host.AnnouncedLevel <= _level)
            return $"{stays}, because {FeatureLevelHold.Path} holds it. Remove that setting from all nodes once you need no rollback.";
        var nodes = Members().Concat(StandbyNodes().Select(static node => node with { Name = $"{node.Name} (standby)" }))
            .Where(node => node.Level <= ExpectedLevel && node.Level < _host.AnnouncedLevel)
            .OrderBy(static node => node.Name, StringComparer.Ordinal).ToLookup(static node => node.Level == 0, static node => node.Name);
        var silent = string.Join(", ", nodes[true]);
        var lower = string.Join(", ", nodes[false]);
        return nodes.Count == 0 ? null : $"{stays}."
            + (lower.Length == 0 ? "" : $" Upgrade these nodes, or remove their {FeatureLevelHold.Path}: {lower}.")
            + (silent.Length == 0 ? "" : $" Start or remove these nodes, which have not announced their level: {silent}.");
    }

    private int Lowest(IEnumerable<(string Name, int Level)> nodes) =>
        nodes.Select(static node => node.Level).Append(_host.AnnouncedLevel).Min();

    private IEnumerable<(string Name, int Level)> Members() => (Core.Configuration?.Members.ToArray() ?? [])
        .Select(member => (_host.Peers.NameOf(member.Id) ?? $"{member.Id}", Core.VersionAnnouncedBy(member.Identity)));

    // A new group, such as a new shard, does not wait for a silent node that another group already needs at that level.
    private IEnumerable<(string Name, int Level)> StandbyNodes() => _host.StandbyNodes
        .Select(node => (node.Name, _sites.AnnouncedBy(node.Address) ?? (_hasStartedEmpty ? _sites.LoggedLevel : 0)));
}
