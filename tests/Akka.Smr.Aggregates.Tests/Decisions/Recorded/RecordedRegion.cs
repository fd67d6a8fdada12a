using System.IO.Compression;
using Akka.Actor;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Aggregates.Tests.Sites;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Storage;

namespace Akka.Smr.Aggregates.Tests.Decisions.Recorded;

/// <summary>Opens the regions that earlier versions have stored; see the README in this folder.</summary>
internal static class RecordedRegion
{
    public const string Hold = "akka.smr-upgrade.hold-feature-level = \"2.0.0\"";

    public static readonly string[] Ids = ["ann", "bob", "cleo", "dan"];

    public static string Backup => PathOf("commands.backup");

    /// <summary>Returns the nodes of a region with recorded disks, without starting them.</summary>
    public static SimulatedRegion Open(SimulatedWorld world, string file, List<int> runs, string ofSystems = "")
    {
        var region = Empty(world, runs, ofSystems);
        Load(world, file);
        return region;
    }

    public static SimulatedRegion Empty(SimulatedWorld world, List<int> runs, string ofSystems)
    {
        PassRecordings(world);
        return new SimulatedRegion(world, 3, ofSystems: ofSystems) { Aggregate = Till.PropsOf(runs), Effects = Props.Create<Echo>() };
    }

    public static TwoSites OpenSites(SimulatedWorld world, List<int> runs)
    {
        PassRecordings(world);
        var sites = new TwoSites(world, size: 1, more: "replicas = 1") { Aggregate = Till.PropsOf(runs) };
        Load(world, "sites.disks");
        return sites;
    }

    /// <summary>Gives recorded disks to the nodes of a world, which must not have started.</summary>
    public static void Restore(SimulatedWorld world, string file)
    {
        PassRecordings(world);
        Load(world, file);
    }

    /// <summary>The wall clock must be later than the recordings.</summary>
    private static void PassRecordings(SimulatedWorld world) => world.RunFor(TimeSpan.FromHours(1));

    private static string PathOf(string file) =>
        Repository.PathOf($"tests/Akka.Smr.Aggregates.Tests/Decisions/Recorded/{file}").Replace('\\', '/');

    private static DiskFile[] FilesOf(SimulatedNode node) => [node.Disk.Journal, node.Disk.Snapshots];

    private static void Load(SimulatedWorld world, string file)
    {
        using var reader = new BinaryReader(new GZipStream(File.OpenRead(PathOf(file)), CompressionMode.Decompress));
        for (var count = reader.ReadInt32(); count > 0; count--)
        {
            var rows = FilesOf(world[reader.ReadString()])[reader.ReadByte()].Rows;
            rows.Set(key: reader.ReadString(), number: reader.ReadInt64(), row: reader.ReadBytes(reader.ReadInt32()));
        }
    }

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(((EffectCall)message).Message, Self);
    }
}
