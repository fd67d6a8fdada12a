using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.TestKit.Scenarios.Moves;
using Akka.Smr.TestKit.Scenarios.Sites;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Recovery;

/// <summary>Tests the founding marker of groups without <c>follow-cluster</c>.</summary>
public sealed class FoundingMarkerTests : IDisposable
{
    private const string Section = $"akka.smr.groups.{BackupWorld.Name}";

    private static readonly string[] Nodes = ["n1", "n2", "n3"];

    private readonly TemporaryFolder _folder = new();

    private string Folder => _folder.Path.Replace('\\', '/');

    private string Schedule => $"backup.directory = \"{Folder}\"";

    private string Marker => $"{Folder}/{BackupWorld.Name}.founded";

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Empty_storage_is_refused_and_any_restore_or_the_deletion_of_the_marker_starts_it() => SimulatedWorld.Run(1, world =>
    {
        var paper = new BackupWorld(world, Schedule);
        paper.Print(2);
        var backup = $"{Folder}/paper-20260101T010000Z.backup";
        paper.Await(paper["n1"].Backup(backup));

        Restart(world, paper, Nodes, wiped: true);
        Assert.All(Nodes, node => Assert.Matches(
            $"was bootstrapped before.*working directory.*{Section}.restore-from = .*010000Z.backup.*delete .*paper.founded",
            FaultOf(paper, node)));

        for (var restores = 0; restores < 2; restores++)
        {
            Restart(world, paper, Nodes, wiped: true, $"{Section}.restore-from = \"{backup}\"");
            Assert.Equal(GroupOriginKind.Restore, paper.Await(paper["n1"].Status()).Origin);
        }

        Restart(world, paper, Nodes, wiped: true, $"{Section}.restore-from = \"\"");
        Assert.NotNull(FaultOf(paper, "n1"));
        File.Delete(Marker);
        paper.Print(1);
        Assert.Single(paper.EventsAfter("n1", 0));
    });

    [Fact]
    public void Existing_group_gets_its_marker_and_renews_it() => SimulatedWorld.Run(2, world =>
    {
        var paper = new BackupWorld(world, "backup.interval = 1 m");

        Restart(world, paper, Nodes, wiped: false, $"akka.smr.backup.directory = \"{Folder}\"");
        Assert.True(File.Exists(Marker));
        File.Delete(Marker);
        world.RunFor(TimeSpan.FromSeconds(65));

        Assert.True(File.Exists(Marker));
    });

    [Fact]
    public void Marker_of_a_single_member_keeps_the_others_from_starting_empty() => SimulatedWorld.Run(3, world =>
    {
        var paper = new BackupWorld(world);
        foreach (var node in Nodes)
            Restart(world, paper, [node], wiped: false, $"{Section}.backup.directory = \"{Folder}/{node}\"");

        foreach (var node in Nodes)
        {
            Assert.True(File.Exists($"{Folder}/{node}/paper.founded"));
            File.Delete($"{Folder}/{node}/paper.founded");
        }

        foreach (var node in Nodes)
        {
            File.WriteAllText($"{Folder}/{node}/paper.founded", "another");
            Restart(world, paper, Nodes, wiped: true);
            Assert.Contains("was bootstrapped before", FaultOf(paper, node), StringComparison.Ordinal);
            File.Delete($"{Folder}/{node}/paper.founded");
        }
    });

    [Fact]
    public void Group_restarts_and_replaces_a_wiped_member_while_its_marker_is_unusable() => SimulatedWorld.Run(4, world =>
    {
        var paper = new BackupWorld(world, Schedule);
        File.Delete(Marker);
        Directory.CreateDirectory(Marker);

        Restart(world, paper, Nodes, wiped: false);
        paper.Print(1);
        Restart(world, paper, ["n3"], wiped: true);

        Assert.Null(paper.Await(paper["n1"].AddMember("n3", SimulatedGroup.AddressOf("n3"))).Detail);
        world.RunFor(TimeSpan.FromSeconds(1));
        Assert.Null(FaultOf(paper, "n3"));
    });

    [Theory]
    [InlineData($"{Section}.allow-volatile-journal = on")]
    [InlineData($"akka.smr.backup.except = [{BackupWorld.Name}]")]
    [InlineData($"akka.smr.group.restore-from = others.backup\n{Section}.restore-from = \"\"")]
    public void Group_that_is_meant_to_start_empty_ignores_the_marker(string setting) => SimulatedWorld.Run(5, world =>
    {
        var paper = new BackupWorld(world);
        File.WriteAllText(Marker, "another");

        Restart(world, paper, Nodes, wiped: true, $"akka.smr.backup.directory = \"{Folder}\"\n{setting}");

        paper.Print(1);
    });

    [Fact]
    public void Relative_directory_is_accepted() => SimulatedWorld.Run(6, world =>
    {
        var relative = Path.GetRelativePath(Environment.CurrentDirectory, Folder).Replace('\\', '/');

        new BackupWorld(world, $"backup.directory = \"{relative}\"").Print(1);

        Assert.True(File.Exists(Marker));
    });

    [Fact]
    public void Standby_copies_and_is_promoted_beside_the_marker_of_the_primary() => SiteWorld.Run(
        7,
        sites =>
        {
            sites.Write("e1", 0, 2);
            Assert.True(File.Exists($"{Folder}/{SiteWorld.Notes}.founded"));
            sites.Wipe(SiteWorld.West);
            sites.Start(SiteWorld.West);
            sites.AwaitNotes(SiteWorld.West, [0, 1]);

            sites.Crash(SiteWorld.East);
            sites.Await(sites.Site("w1").Promote(SiteWorld.Confirmed));

            sites.Write("w1", 2, 1);
            Assert.Equal([0, 1, 2], sites.Read("w1"));
        },
        $"akka.smr.group.{Schedule}");

    [Fact]
    public void Groups_that_each_site_runs_by_itself_have_a_marker_each() => SiteWorld.Run(
        8,
        sites =>
        {
            sites.Write("e1", 0, 1);
            sites.Write("w1", 0, 1);
            var markers = Directory.GetFiles(Folder, "*.founded").Select(Path.GetFileName).Order();
            Assert.Equal(["notes@east.founded", "notes@west.founded"], markers);
        },
        $"akka.smr.group.{Schedule}\nakka.smr.site.local-groups = [{SiteWorld.Notes}]");

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 1)]
    public void Clusters_that_never_meet_bootstrap_once_if_they_share_a_marker(bool hasMarker, int groups) => MoveWorld.Run(9, moves =>
    {
        string[] islands = ["a", "b"];
        foreach (var node in islands)
        {
            moves.World.AddNode(node, ConfigurationFactory.ParseString($$"""
                akka.actor.provider = cluster
                {{MoveWorld.Section}} { bootstrap-expect = 1, backup.directory = "{{(hasMarker ? Folder : "")}}" }
                """).WithFallback(SimulatedGroup.NodeSettings));
            Smr.Get(moves.World[node].Start()).Start(MoveWorld.Group, moves.Machine);
            moves.ClusterOf(node).Join(Address.Parse(SimulatedGroup.AddressOf(node)));
        }

        moves.RunFor(5);

        Assert.Equal(groups, islands.Count(node => moves.StatusAt(node).Role == "Leader"));
    });

    private static string? FaultOf(BackupWorld paper, string node) => paper.Await(paper[node].Status()).Fault;

    private static void Restart(SimulatedWorld world, BackupWorld paper, string[] nodes, bool wiped, string settings = "")
    {
        foreach (var node in nodes)
        {
            world[node].Kill();
            world[node].Reconfigure(ConfigurationFactory.ParseString(settings));
            if (wiped)
                world[node].Disk.Wipe();
        }

        paper.Group.Start();
        world.RunFor(TimeSpan.FromSeconds(5));
    }
}
