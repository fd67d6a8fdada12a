using Akka.Smr.Product.Simulation.Faults;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>The operators of both sites try to make their own site the primary. Their clocks are often wrong.</summary>
internal static class RivalCalls
{
    /// <summary>Reverses a switch-over while it runs, and sometimes repeats it too. Without other faults, one call must succeed.</summary>
    public static bool OpposeSwitchOvers(ProductRun run, SeededRandom random)
    {
        var (fleet, isUndisturbed) = (run.Fleet, random.Chance(0.5));
        if (isUndisturbed)
            run.Health.Settle();
        else
            run.Faults.MayInterrupt([.. fleet.Standbys, .. fleet.Primaries], random, 2);
        run.Hurry(1);
        List<(Host Host, int Starts, Task Call)> calls = [];
        SwitchOver(fleet.Standbys);
        run.Wait(30, () => calls.TrueForAll(HasEnded) || fleet.Primaries.Exists(static host => HasRole(host, SiteRole.HandingOver)));
        foreach (var site in random.Shuffle([fleet.Primaries, random.Pick([fleet.Standbys, fleet.Primaries, []])]))
        {
            run.Wait(random.Seconds(0, random.Pick([0.05, 0.4])));
            SwitchOver(site);
        }

        run.Wait(90, () => calls.TrueForAll(HasEnded));
        var refusals = string.Join(' ', calls.Select(static one => $"{one.Host}: {one.Call.Exception?.InnerException?.Message}"));
        run.Note($"switch-overs: {refusals}");
        run.Require(!isUndisturbed || calls.Exists(static one => one.Call.IsCompletedSuccessfully), "all switch-overs fail", refusals);

        run.Faults.AwaitEnd();
        var before = fleet.Primary;
        fleet.Primary = run.Admin.Call("site status", static host => host.Smr.Site.Status()).Primary;
        run.Count(fleet.Primary == before ? "switch-over reversed" : "switch-over not reversed");
        run.Admin.Do("switch over", static host => host.Smr.Site.SwitchOver(), doneIfRefusedAs: "already the primary");
        fleet.Primaries.ForEach(run.Admin.AddToGroups);
        run.Health.Settle();
        return true;

        void SwitchOver(List<Host> site)
        {
            if (site.Count == 0 || run.Admin.Any(site) is not { IsRunning: true } host)
                return;
            if (random.Chance(0.3))
                run.Faults.Inject(FaultInjector.Clock, ProcessFaults.WrongClock, random, [host]);
            calls.Add((host, host.Starts, host.Smr.Site.SwitchOver()));
        }

        static bool HasEnded((Host Host, int Starts, Task Call) one) =>
            one.Call.IsCompleted || one.Host.Starts != one.Starts || one.Host.Node.State == NodeState.Down;
    }

    /// <summary>
    /// Loses the primary during a switch-over, and promotes the standby. Then that site is lost, and the old primary is promoted without
    /// knowing of the first promotion. When both run again, the site that was given up must acknowledge nothing.
    /// </summary>
    public static bool PromoteBothSites(ProductRun run, SeededRandom random)
    {
        var (fleet, kept, givenUp) = (run.Fleet, run.Fleet.Primaries, run.Fleet.Standbys);
        run.Health.Settle();
        var keptBefore = run.Health.AwaitReplication();
        InterruptSwitchOver(run);
        var first = run.BeginFork(ForkKind.Promotion, TimeSpan.Zero);
        fleet.Stop(fleet.Hosts.FindAll(host => host.Site == fleet.Primary));
        Promote(run, random, first, SiteRole.TakingOver);
        run.Faults.AwaitEnd();
        run.Probe.WriteMany(1);

        var second = run.BeginFork(ForkKind.Promotion, keptBefore);
        fleet.Stop(fleet.Hosts.FindAll(host => host.Site == fleet.Primary));
        fleet.Start(fleet.Hosts.FindAll(host => host.Site == fleet.Standby));
        Promote(run, random, second, SiteRole.HandingOver);
        run.Faults.AwaitEnd();

        fleet.Start(givenUp);
        SiteRunbooks.RequireNoWrites(run, givenUp, "two sites acknowledge");
        var status = run.Admin.Call("site status", static host => host.Smr.Site.Status());
        fleet.Wipe(givenUp);
        run.Count(status.Role == SiteRole.Halted ? "rival promotions halt both sites" : "later promotion continues");
        if (status.Role == SiteRole.Halted)
        {
            run.Admin.Until("the site halts", () => kept.Find(static host => !HasRole(host, SiteRole.Halted))?.Name);
            var third = run.BeginFork(ForkKind.Promotion, keptBefore);
            (fleet.Primary, third.Previous, second) = (fleet.Standby, second, third);
            SiteRunbooks.Promote(run, random, second, SiteRole.Halted);
        }

        fleet.Start(fleet.Hosts.FindAll(host => host.IsClient && host.Site == fleet.Standby));
        SiteRunbooks.FailBack(run, random, second);
        return true;
    }

    private static bool HasRole(Host host, SiteRole role) => host.IsRunning && host.Smr.Site.Role == role;

    /// <summary>Cancels a switch-over once the primary has stopped taking commands.</summary>
    private static void InterruptSwitchOver(ProductRun run) => run.Admin.Until("begin a switch-over", () =>
    {
        using var cancellation = new CancellationTokenSource();
        var call = run.Admin.Any(run.Fleet.Standbys).Smr.Site.SwitchOver(cancellationToken: cancellation.Token);
        run.Wait(30, () => call.IsCompleted || HasBegun());
        cancellation.Cancel();
        return HasBegun() ? null : $"{call.Exception?.InnerException?.Message}";

        bool HasBegun() => run.Fleet.Primaries.TrueForAll(static host => HasRole(host, SiteRole.HandingOver));
    });

    /// <summary>The clocks of the whole site may be wrong by an hour or more, which the sites must notice when they meet.</summary>
    private static void Promote(ProductRun run, SeededRandom random, Fork fork, SiteRole role)
    {
        var servers = run.Fleet.Standbys;
        var error = TimeSpan.FromHours(random.Pick([0, 0, 1, -1]) * random.Seconds(1, 2));
        run.Note($"clocks are wrong by {error}");
        fork.Revision = run.RevisionOfFork(error);
        servers.ForEach(host => host.Node.Clock.Skew(error));
        SiteRunbooks.Promote(run, random, fork, role);
        servers.ForEach(static host => host.Node.Clock.Skew(TimeSpan.Zero));
    }
}
