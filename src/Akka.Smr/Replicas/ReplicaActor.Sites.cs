using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Replicas.Recovery;
using Akka.Smr.Replicas.Standby;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas;

/// <content>
/// The replica's reaction to the role of its site. It starts only once that role is known, and runs no core while the site is halted.
/// </content>
internal sealed partial class ReplicaActor
{
    // True while the replica is stopped only because of its site.
    private bool _awaitsSite;

    /// <summary>Returns true if the replica must wait for the site's role before it reads its storage.</summary>
    private bool TryAwaitSite()
    {
        _host.RefreshSite();
        _host.ReportToSite(_host.ProgressOf(default) with { IsLoading = true });
        _awaitsSite = _host.Site.Role == SiteRole.Starting;
        if (_awaitsSite)
            Become(message => WithoutIncarnation(message, "Recovering"));
        return _awaitsSite;
    }

    /// <summary>Stops a replica whose site was replaced. Returns false if it was not.</summary>
    /// <param name="stored">What the journal holds, if no core runs on it.</param>
    private bool TryHalt(StartupResult? stored = null)
    {
        if (_host.Site is not { Role: SiteRole.Halted, Record.Primary: var primary })
            return false;
        var log = stored is null ? _lastLog : SurvivorReports.Of(stored, _host);
        EndIncarnation(
            ReplicaFault.Superseded,
            $"The site {primary} was promoted, so this site has halted. It keeps its data, which may include commands that {primary} "
            + "lacks. Copy its storage if you need them. Then make this site the standby with SiteClient.Rejoin. "
            + SiteInventory.DescribeRestore(_host.SiteSettings),
            isPermanent: true);
        (_lastLog, _awaitsSite) = (_lastLog ?? log, true);
        if (stored is not null)
            _lastStatus = StatusReports.Of(_lastLog!, _settings);
        ReportStoredLog(_lastLog);
        return true;
    }

    /// <summary>Tells the site what a replica without a core has.</summary>
    private void ReportStoredLog(SurvivorReport? log) => _host.ReportToSite(_host.ProgressOf(log?.Group ?? default) with
    {
        Floor = log?.CommitIndex ?? 0,
        Stored = log?.Last.Index.Value ?? 0,
        IsCopying = log is not { HasData: true },
        Problem = _host.Health.Detail,
    });

    /// <summary>
    /// True for a standby replica that was down while its site was promoted. Its entries after the cut were given up with that promotion.
    /// </summary>
    private bool IsCopyLeftByPromotion(SurvivorReport own) =>
        _host.Site is { Role: SiteRole.Primary, Record.Change: SiteChange.Promotion } && own.Configuration is { } configuration
        && !configuration.Members.ToArray().Any(member => member.Identity == own.Self.Identity
            || _host.SiteSettings.Nodes.Any(node => node.Address == MemberNames.AddressOf(member)));

    private bool OnSiteMessage(object message)
    {
        switch (message)
        {
            case SiteView:
                OnSiteChanged();
                return true;
            case AllowBootstrap when _host.AwaitsPlan:
                _host.AwaitsPlan = false;
                if (_startup is { IsBootstrapping: true })
                    Restart(TimeSpan.Zero);
                return true;
            case FollowSuccessor follow when _host.Site.Role == SiteRole.Standby:
                Require(new StorageChange(StorageChangeKind.Join, follow.Successor), isStopped: false);
                return true;
            case FetchEntries request:
                Sender.Tell(new FetchedEntries(request.Id, FetchAnswer.Unavailable, default), Self);
                return true;
            case CutRequest { Step: not CutStep.Abort } request:
                Sender.Tell(new CutReply(request.Id, request.Step, _settings.Name, IsDone: false), Self);
                return true;
            default:
                return false;
        }
    }

    private void OnSiteChanged()
    {
        var (before, couldBootstrap) = (_host.Site, _host.MayBootstrap);
        _host.RefreshSite();
        var (role, hasChanged) = (_host.Site.Role, _host.Site.Role != before.Role);
        if (_isDeactivated)
            return;

        // A halted site that is promoted keeps its replicas stopped, so that they found successors instead of electing a leader.
        if (hasChanged && _awaitsSite && before.Role == SiteRole.Starting)
            StartIncarnation();
        else if (hasChanged && _awaitsSite && role is not (SiteRole.Halted or SiteRole.Promoting))
            Restart(TimeSpan.Zero);
        else if (hasChanged && role == SiteRole.Halted && (_incarnation is not null || _dormant is not null))
            TryHalt();
        else if (_startup is { IsBootstrapping: true }
            && (_host.Site.TakesCommands, _host.MayBootstrap) != (before.TakesCommands, couldBootstrap))
            Restart(TimeSpan.Zero);
        else if (_incarnation is { } incarnation)
            incarnation.OnSiteChanged(hasChanged);
        else
            RejoinIfDormant();
    }

    /// <summary>
    /// A replica that has stopped for a successor runs no core, and so would never ask the primary. It joins that successor once the
    /// operator has given up its log.
    /// </summary>
    private void RejoinIfDormant()
    {
        var discardEpoch = _host.Site.Record.DiscardEpochOf(_host.SiteSettings.Name);
        if (_dormant is { Report: { Fence.IsSet: true } log } && discardEpoch > log.Group.Epoch
            && (_host.Site.Role == SiteRole.Standby || (_host.Site.Role == SiteRole.Primary && log.Fence.IsSuperseded)))
        {
            // The successor of an unfinished promotion may never have been founded.
            var epoch = log.Fence.IsSuperseded ? log.Fence.Epoch : _host.Site.NextCut?.Find(_settings.Name)?.Group.Epoch ?? 0;
            if (epoch <= discardEpoch)
                Require(new StorageChange(StorageChangeKind.Join, log.Group with { Epoch = epoch }), isStopped: false);
        }
    }
}
