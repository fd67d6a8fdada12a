using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Replicas.Lifecycle;

/// <summary>
/// The replica's reaction to the role of its site. It starts only once that role is known, and runs no core while the site is halted.
/// </summary>
internal sealed class SiteResponder(ReplicaLifecycle replica)
{
    private ReplicaContext Host => replica.Host;

    // True while the replica is stopped only because of its site.
    private bool AwaitsSite => replica.Phase is ReplicaPhase.AwaitingSite or ReplicaPhase.Stopped { IsSiteHalted: true };

    public void Register(MessageRoutes routes)
    {
        routes.On<SiteView>(_ => OnSiteChanged());
        routes.On<AllowBootstrap>(_ => OnBootstrapAllowed(), when: _ => Host.AwaitsPlan);
    }

    /// <summary>Tells the site what a replica without a core has.</summary>
    public void ReportStoredLog(SurvivorReport? log) => Host.ReportToSite(Host.ProgressOf(log?.Group ?? default) with
    {
        Floor = log?.CommitIndex ?? 0,
        Stored = log?.Last.Index.Value ?? 0,
        IsCopying = log is not { HasData: true },
        Problem = Host.Health.Detail,
    });

    private void OnBootstrapAllowed()
    {
        Host.AwaitsPlan = false;
        if (replica.Phase.IsBootstrapping)
            replica.Restart(TimeSpan.Zero);
    }

    private void OnSiteChanged()
    {
        var (before, couldBootstrap) = (Host.Site, Host.MayBootstrap);
        Host.RefreshSite();
        var (role, hasChanged) = (Host.Site.Role, Host.Site.Role != before.Role);
        if (replica.IsDeactivated)
            return;

        // A halted site that is promoted keeps its replicas stopped, so that they found successors instead of electing a leader.
        if (hasChanged && AwaitsSite && before.Role == SiteRole.Starting)
            replica.Start();
        else if (hasChanged && AwaitsSite && role is not (SiteRole.Halted or SiteRole.Promoting))
            replica.Restart(TimeSpan.Zero);
        else if (hasChanged && role == SiteRole.Halted && replica.Phase is ReplicaPhase.Running or ReplicaPhase.Dormant)
            replica.TryHalt();
        else if (replica.Phase.IsBootstrapping
            && (Host.Site.TakesCommands, Host.MayBootstrap) != (before.TakesCommands, couldBootstrap))
            replica.Restart(TimeSpan.Zero);
        else if (replica.Incarnation is { } incarnation)
            incarnation.OnSiteChanged(hasChanged);
        else
            replica.Recovery.AskSuccessorIfDormant();

        // The remedy depends on the role.
        if (hasChanged)
            replica.Dormant?.ReportFence();
    }
}
