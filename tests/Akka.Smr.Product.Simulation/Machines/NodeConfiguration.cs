using Akka.Configuration;
using Akka.Smr.Product.Simulation.Actions;
using Akka.Smr.Product.Simulation.Checks;
using Akka.Smr.Product.Simulation.Faults;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Machines;

/// <summary>Builds the settings for a node's next start. Limits are small, and intervals are long to save processor time.</summary>
internal static class NodeConfiguration
{
    public static Config Of(ProductRun run, Host host)
    {
        var own = host.Site == Fleet.Third
            ? $"akka.smr.site.lease.members = {ListOf(run.Fleet, [host])}"
            : string.Join('\n', [Groups(run, host), Site(run, host), .. run.Workloads.Values.Select(workload => workload.Settings(host))]);
        var config = ConfigurationFactory.ParseString($$"""
            akka.remote.dot-netty.tcp { port = {{run.Fleet[host].Port}}, connection-timeout = 3 s }
            akka.remote.transport-failure-detector { heartbeat-interval = 4 s, acceptable-heartbeat-pause = 6 s }
            akka.remote.log-remote-lifecycle-events = off
            akka.smr-upgrade.hold-feature-level = {{(run.Fleet[host].HoldsLevel ? $"{FeatureLevels.Previous}" : "off")}}
            akka.smr {
              node-name = "{{(run.Plan.Layout.IsInCluster ? "" : run.Fleet[host].Member)}}"
              random-seed = "{{run.Plan.Seed}}"
              pulse-interval = 500 ms
              pulse-timeout = 1500 ms
              group { request-timeout = 3 s, journal-restart-interval = 250 ms, raft.heartbeat-interval = 300 ms }
            }
            {{own}}
            {{(run.Plan.Layout.IsInCluster ? InCluster(run, host) : "")}}
            """);
        return config.WithFallback(SimulatedGroup.NodeSettings).WithFallback(SmrDefaults.Config);
    }

    /// <summary>Replaces the member lists with a size. Slots allow neither table files nor leases.</summary>
    private static string InCluster(ProductRun run, Host host)
    {
        var hasSlots = run.Plan.Layout.Follows == FollowMode.Slots;
        var stopsClocks = run.Plan.Actions.Any(static action => action.Name == ClusterFaults.StoppedClock);
        return $$"""
            akka.actor.provider = cluster
            akka.cluster {
              roles = [{{(host.IsClient ? "" : "data")}}]
              gossip-interval = 500 ms
              leader-actions-interval = 500 ms
              failure-detector.acceptable-heartbeat-pause = 2 s
            }
            akka.smr.group {
              members = []
              bootstrap-expect = {{run.Plan.Layout.East}}
              role = data
              follow-cluster = on
              ready-after = {{Orchestrator.ReadyAfterSeconds}} s
              backup.directory = "{{(hasSlots || TotalLoss.IsIn(run.Plan) ? "" : run.Folder.Replace('\\', '/'))}}"
            }
            akka.smr.region { members = [], expect-nodes = {{run.Plan.Layout.East}}, role = data }
            {{(hasSlots || stopsClocks ? $"akka.smr.groups.{ProbeWorkload.Group}.lease.duration = 0 ms" : "")}}
            {{string.Join('\n', run.Regions.Where(_ => hasSlots).Select(static region => $"akka.smr.regions.{region}.state = memory"))}}
            """;
    }

    private static string Groups(ProductRun run, Host host)
    {
        var installed = run.Fleet[host];
        var members = installed.Listed ?? run.Fleet.Servers(host.Site);
        var random = run.World.RandomOf(run.Choose("limits differ by node and start", true, false) ? $"{host} {host.Starts}" : "limits");
        var regionFiles = installed.RegionFiles.Select(static one => $"akka.smr.regions.{one.Region}.restore-from = \"{one.File}\"");
        return $$"""
            akka.smr.compression = {{random.Pick(["auto", "off", "off"])}}
            akka.smr.zone = "{{installed.Zone}}"
            {{RestoreToTime.Settings(run, host)}}
            {{TotalLoss.Settings(run, host)}}
            {{string.Join('\n', regionFiles)}}
            akka.smr.group {
              members = {{ListOf(run.Fleet, members, marksWitnesses: true)}}
              {{(run.Plan.Layout.HasLeaderZone ? "leader-zone = zone0, leader-zone-delay = 3 s, leader-zone-pause = 10 s" : "")}}
              {{(run.Plan.Layout.HasAutoZone ? "leader-zone = auto, leader-zone-delay = 1 s" : "")}}
              commit-quorum = {{(run.Plan.Layout.HasCommitQuorum && members.Count > 1 ? 2 : 0)}}
              follower-replies = {{(run.Plan.Layout.HasFollowerReplies ? "on" : "off")}}
              bootstrap = {{(installed.Joins ? "join" : "new")}}
              restore-from = "{{installed.RestoreFrom}}"
              restore-at = "{{(installed.RestoreFrom.Length > 0 ? installed.RestoreAt : "0")}}"
              restore-revision = {{(installed.RestoreFrom.Length > 0 ? run.Forks.FindLast(IsRestore)?.Revision ?? 0 : 0)}}
              journal-plugin-id = "akka.persistence.journal.simulated"
              snapshot-plugin-id = "akka.persistence.snapshot-store.simulated"
              snapshot-chunk-bytes = {{random.Pick([4, 64])}} KiB
              scrub-interval = {{run.Choose("scrub-interval", "4 s", "24 h", "24 h")}}
              raft.snapshot-after-entries = {{random.Pick([15, 40, 40, 1000])}}
              raft.trailing-entries = {{random.Pick([0, 8, 100])}}
              raft.max-append-entries = {{random.Pick([4, 256])}}
              raft.spare-follower-delay = {{run.Choose("spare-follower-delay", 0, 0, 10)}} ms
            }
            akka.smr.region {
              members = {{ListOf(run.Fleet, members)}}
              shards = {{run.Choose("shards", 1, 2)}}
              {{(run.Plan.Layout.HasAutoZone ? "leader-zone = zone0" : "")}}
              group.commit-quorum = 0
              beacon-interval = 1500 ms
              away-after = 4500 ms
              replace-after = 1 h
              erase-after = {{random.Pick([2, 600])}} s
              group.raft.sleep-after = {{run.Choose("sleep-after", 3, 10)}} s
            }
            """;
    }

    private static string Site(ProductRun run, Host host)
    {
        var (fleet, lease) = (run.Fleet, run.Fleet[host].Lease);
        return !run.Plan.Layout.HasStandby ? "" : $$"""
            akka.smr.site {
              name = {{host.Site}}
              initial-primary = east
              bootstrap-alone = {{(fleet[host].BootstrapsAlone ? "on" : "off")}}
              nodes.east = {{ListOf(fleet, NodesOf(Fleet.East))}}
              nodes.west = {{ListOf(fleet, NodesOf(Fleet.West))}}
              cut-interval = {{run.Choose($"cut-interval at {host.Site}", 500, 1000)}} ms
              heartbeat-interval = 700 ms
              timeout = 2100 ms
              retain-for = {{run.Choose($"retain-for at {host.Site}", 0, 600)}} s
              lease.members = {{ListOf(fleet, fleet.Machines.Where(third => third.Name == lease.ThirdSite))}}
              lease.duration = {{lease.Seconds}} s
            }
            """;

        IEnumerable<Host> NodesOf(string site) => host.IsClone && site == host.Site ? fleet[host].Listed! : fleet.Servers(site);
    }

    private static bool IsRestore(Fork fork) => fork.Kind == ForkKind.Restore;

    private static string ListOf(Fleet fleet, IEnumerable<Host> hosts, bool marksWitnesses = false)
    {
        var entries = hosts.Select(host =>
            $"\"{fleet[host].Member}={fleet.AddressOf(host)}{(marksWitnesses && fleet[host].IsWitness ? " witness" : "")}\"");
        return $"[{string.Join(", ", entries)}]";
    }
}
