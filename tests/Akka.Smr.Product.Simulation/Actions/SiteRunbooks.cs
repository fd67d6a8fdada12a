using Akka.Smr.Product.Simulation.Runner;
using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>The runbooks for two sites. Calls are interrupted, repeated, and made through two nodes at once.</summary>
internal static class SiteRunbooks
{
    public static bool SwitchOver(ProductRun run, SeededRandom random)
    {
        var standbys = run.Fleet.Standbys;
        Reshaping.Maybe(run, random);
        run.Faults.MayInterrupt([.. standbys, .. run.Fleet.Primaries], random, 2);
        run.Hurry(0.5);
        if (random.Chance(0.2) && run.Admin.Any(standbys) is { IsRunning: true } second)
            _ = second.Smr.Site.SwitchOver();
        run.Admin.Do("switch over", static host => host.Smr.Site.SwitchOver(), standbys, doneIfRefusedAs: "already the primary");
        run.Fleet.Primary = run.Fleet.Standby;
        run.Fleet.Primaries.ForEach(run.Admin.AddToGroups);
        run.Health.Settle();
        return true;
    }

    public static bool LosePrimary(ProductRun run, SeededRandom random)
    {
        var fleet = run.Fleet;
        run.Faults.AwaitEnd();
        Reshaping.Maybe(run, random);
        CutLinksUnderLoad(run, random);
        var fork = run.BeginFork(ForkKind.Promotion, TimeSpan.Zero);
        fleet.Stop(fleet.Primaries);
        run.World.Network.All.Reset().Heal();
        foreach (var part in run.Probe.Parts)
            fleet.Standbys.ForEach(host => _ = run.Probe.Observe(host, part.Name));
        run.Wait(0.2);
        if (random.Chance(0.3))
            fleet.Start(fleet.Standbys);
        Promote(run, random, fork);
        FailBack(run, random, fork);
        return true;
    }

    /// <summary>Starts the primary with empty storage. It must take no command, because the standby has the data.</summary>
    public static bool WipePrimary(ProductRun run, SeededRandom random)
    {
        var (fleet, servers) = (run.Fleet, run.Fleet.Primaries);
        run.Health.Settle();
        var fork = run.BeginFork(ForkKind.Promotion, TimeSpan.Zero);
        fleet.Wipe(servers);
        servers.ForEach(host => fleet[host].Joins = false);
        fleet.Start(servers);
        run.Admin.Call("report the loss", static host => host.Smr.Site.Status(), static status =>
            status.Problems.Any(static problem => problem.Contains("does not bootstrap", StringComparison.Ordinal)) ? null : "No problem.");
        RequireNoWrites(run, servers, "wiped primary acknowledges");
        fleet.Stop(servers);
        Promote(run, random, fork);
        FailBack(run, random, fork);
        return true;
    }

    /// <summary>Loses the new primary before the old one has rejoined. The probe must keep all that the old one has acknowledged.</summary>
    public static bool PromoteHaltedSite(ProductRun run, SeededRandom random)
    {
        var (fleet, old) = (run.Fleet, run.Fleet.Primaries);
        Reshaping.Maybe(run, random);
        var keptBefore = run.Health.AwaitReplication();
        var first = run.BeginFork(ForkKind.Promotion, TimeSpan.Zero);
        fleet.Stop(old);
        Promote(run, random, first);
        run.Faults.AwaitEnd();
        run.Probe.WriteMany(1);
        ReturnWithoutLink(run, old);
        AwaitHalt(run, old);

        var second = run.BeginFork(ForkKind.Promotion, keptBefore);
        fleet.Wipe(fleet.Primaries);
        Promote(run, random, second, SiteRole.Halted);
        FailBack(run, random, second);
        return true;
    }

    public static bool WipeStandby(ProductRun run, SeededRandom random)
    {
        run.Health.AwaitPrimary();
        var wiped = random.Shuffle(run.Fleet.Standbys)[random.Next(run.Fleet.Standbys.Count)..];
        run.Fleet.Wipe(wiped);
        run.Fleet.Start(wiped);
        RejoinIfAdvised(run);
        return true;
    }

    /// <summary>
    /// Promotes the other site of a stopped primary. It has had the given role, which is <see cref="SiteRole.TakingOver"/> during a
    /// switch-over. A standby may lack a consistent cut only if it has a single replica.
    /// </summary>
    public static void Promote(ProductRun run, SeededRandom random, Fork fork, SiteRole role = SiteRole.Standby)
    {
        var (standbys, options) = (run.Fleet.Standbys, new PromotionOptions { OtherSiteIsStopped = true, Revision = fork.Revision });
        var mayLackCut = role != SiteRole.Standby;
        fork.EndedAt = run.World.Now;

        // A promotion gives up the copies of a standby, but not the commands that its site has acknowledged as the primary.
        var hasCopies = role is SiteRole.Standby or SiteRole.TakingOver;
        run.Logs.Record(fork, hasCopies ? run.Fleet.Primaries : run.Hosts);
        run.Faults.MayInterrupt(standbys, random, 4);
        if (random.Chance(0.2) && run.Admin.Any(standbys) is { IsRunning: true } second)
            _ = second.Smr.Site.Promote(options);
        PromotionReport report = null!;
        run.Admin.Until("promote", () =>
        {
            var refusal = run.Admin.Try(run.Admin.Any(standbys), host => host.Smr.Site.Promote(options), out report);
            fork.MayMissNodes |= refusal is not null || mayLackCut;
            if ((mayLackCut || standbys.Count == 1)
                && refusal?.Contains(nameof(options.AcceptInconsistentCut), StringComparison.Ordinal) == true)
                options = options with { AcceptInconsistentCut = true };
            if (options.AcceptInconsistentCut && refusal?.Contains(nameof(options.AcceptLossOfShards), StringComparison.Ordinal) == true)
                options = options with { AcceptLossOfShards = [.. options.AcceptLossOfShards.Union(NumbersIn(refusal))] };
            return refusal;
        });
        Record(run, fork, report);

        static IEnumerable<int> NumbersIn(string text) => text.Split([' ', ',', '.', ';', ':'])
            .Select(static word => int.TryParse(word, out var number) ? number : 0).Where(static number => number > 0);
    }

    public static void Record(ProductRun run, Fork fork, PromotionReport report)
    {
        foreach (var group in report.Groups)
            fork.Kept[group.Group] = (group.Index, long.MaxValue);
        fork.MayLackEvents.UnionWith(report.GroupsLackingEvents);

        // The time of a cut is that of the primary's clock.
        if (report.IsConsistent)
            fork.KeptBefore = run.Faults.EarliestTimeOf(report.CutAt!.Value);
        else
            fork.Damaged.UnionWith(run.Parts.Select(static part => part.Name));
        fork.EndedAt ??= run.World.Now;
        run.Fleet.Primary = run.Fleet.Standby;
    }

    /// <summary>Resumes the new primary, lets the old one return, checks that it halts, and makes it the standby.</summary>
    public static void FailBack(ProductRun run, SeededRandom random, Fork fork)
    {
        var old = run.Fleet.Standbys;
        run.Faults.AwaitEnd();
        for (var times = random.Pick([1, 1, 2]); times > 0; times--)
            run.Admin.Do("resume the site", static host => host.Smr.Site.Resume());
        run.Fleet.Primaries.ForEach(run.Admin.AddToGroups);
        run.World.Network.All.Heal();
        AwaitHalt(run, old);
        run.Faults.MayInterrupt(old, random, 1);
        for (var times = random.Pick([1, 1, 2]); times > 0; times--)
            Rejoin(run, old);
        run.CompleteFork(fork);
    }

    /// <summary>Waits until the standby follows, and calls <c>Rejoin</c> if its status requires that.</summary>
    public static void RejoinIfAdvised(ProductRun run)
    {
        var (since, standbys) = (SimulatedWorld.Epoch + run.World.Now, run.Fleet.Standbys);
        if (standbys.Count == 0)
            return;
        run.Admin.Until("the standby follows again", () =>
        {
            var status = run.Admin.Call("site status", static host => host.Smr.Site.Status(), null, standbys);
            var problems = string.Join(' ', status.Problems);
            if (!problems.Contains(nameof(SiteClient.Rejoin), StringComparison.Ordinal))
                return run.Health.IsFollowing(status, since) ? null : $"{status.Role}. {problems}";
            Rejoin(run, standbys);
            return problems;
        });
    }

    public static void RequireNoWrites(ProductRun run, List<Host> servers, string check)
    {
        var writes = servers.ConvertAll(host => run.Probe.Write(host));
        run.Wait(10, () => writes.TrueForAll(static write => write.IsCompleted));
        var isAcknowledged = writes.Exists(static write => write is { IsCompleted: true, Result: true });
        run.Require(!isAcknowledged, check, $"The site {servers[0].Site} has acknowledged a command.");
    }

    private static void Rejoin(ProductRun run, List<Host> site) =>
        run.Logs.Rejoin(site, () => run.Admin.Do("rejoin", static host => host.Smr.Site.Rejoin(discardLostCommands: true), site));

    /// <summary>A primary whose standby has followed it until it stopped must not serve before it has heard from that site.</summary>
    private static void ReturnWithoutLink(ProductRun run, List<Host> old)
    {
        var links = run.Fleet.Between(old, [.. run.Hosts.Except(old)]).Partition();
        run.Fleet.Start(old.Where(static host => !host.IsRunning));
        run.Wait(3);
        RequireNoWrites(run, old, "old primary acknowledges without a link");
        links.Heal();
    }

    private static void AwaitHalt(ProductRun run, List<Host> old)
    {
        run.Fleet.Start(old.Where(static host => !host.IsRunning));
        RequireNoWrites(run, old, "two sites acknowledge");
        run.Admin.Until("the old primary halts", () => old.Find(static host => host.Smr.Site.Role != SiteRole.Halted)?.Name);
    }

    /// <summary>
    /// Writes faster than the standby fetches, so that its groups stop at different moments. The links fail at once or one after the
    /// other, and at the latest when the standby has a new cut.
    /// </summary>
    private static void CutLinksUnderLoad(ProductRun run, SeededRandom random)
    {
        var (fleet, standby) = (run.Fleet, SiteContext.Of(run.Fleet.Standbys[0].System));
        run.Hurry(1.5);
        Write(8, static () => false);
        var cut = standby.View.Cut;
        Write(random.Pick([0, 40, 40]), () => !ReferenceEquals(standby.View.Cut, cut));
        var writesBetween = random.Pick([0, 0, 8]);
        foreach (var host in random.Shuffle(fleet.Primaries))
        {
            fleet.Between([host], fleet.At(fleet.Standby)).Partition();
            Write(writesBetween, static () => false);
        }

        run.Wait(random.Seconds(0, 1));

        void Write(int count, Func<bool> isOver)
        {
            for (; count > 0 && !isOver(); count--)
            {
                _ = run.Probe.Probe(fleet.Client);
                run.Wait(random.Seconds(0.005, 0.04), isOver);
            }
        }
    }
}
