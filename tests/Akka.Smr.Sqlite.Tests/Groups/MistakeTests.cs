using Akka.Actor;
using Akka.Event;
using Akka.Smr.Sqlite.Tests.Machines;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Groups;

/// <summary>Changes to the code or the storage that would lose the state, and are reported instead.</summary>
[Trait("Category", "Slow")]
public sealed class MistakeTests
{
    [Fact]
    public void Tables_without_a_new_version_refuse_a_snapshot_from_memory_and_the_old_code_still_runs() => TableGroup.Run(
        static group =>
        {
            group.Execute<int>(new SetPrice("tea", 3));
            TableGroup.Done(group.Await(group["n1"].TakeSnapshot()));

            Restart(group, Props.Create(() => new Prices("prices")));
            AwaitFault(group, "Upgrade<TOld>");
            Assert.Empty(group.Files("n1").List());

            Restart(group, Props.Create<PricesInMemory>());
            Assert.Equal("3 euros", group.Query<string>(new GetPrice("tea"), group.Leader()));
        },
        members: 1, machine: Props.Create<PricesInMemory>());

    [Fact]
    public void Table_file_without_its_journal_prevents_a_new_group_until_it_is_deleted() => TableGroup.Run(
        static group =>
        {
            group.Execute<long>(new Count());
            group.Snapshot();
            var file = WipeAllButTables(group, "n1");
            group.Group.Start("n1");
            AwaitFault(group, $"has the file {file}");
            Assert.Equal([file], group.Files("n1").List());

            group.World["n1"].Kill();
            group.Files("n1").Delete(file);
            group.Files("n1").Open($"{TableGroup.Name}-{file}", cacheBytes: 0).Dispose();
            group.Group.Start("n1");
            Assert.Equal(1, group.Execute<long>(new Count()));
        },
        members: 1);

    [Fact]
    public void Table_file_without_its_journal_does_not_prevent_joining() => TableGroup.Run(static group =>
    {
        group.Execute<bool>(new Fill(0, 50));
        group.Snapshot();
        var node = group.Follower();
        WipeAllButTables(group, node);
        TableGroup.Done(group.Await(group[group.Leader()].RemoveMember(node)));
        group.Group.Start(node);
        TableGroup.Done(group.Await(group[group.Leader()].AddLearner(node, SimulatedGroup.AddressOf(node))));

        group.AssertConverged();
    });

    [Fact]
    public void Version_that_changes_a_key_type_does_not_start_and_the_old_code_still_runs() => TableGroup.Run(
        static group =>
        {
            group.Execute<int>(new SetPrice("tea", 3));

            Restart(group, Props.Create<PricesByNumber>());
            AwaitFault(group, "key type cannot change");

            Restart(group, Props.Create(() => new Prices("prices")));
            Assert.Equal("3 euros", group.Query<string>(new GetPrice("tea"), group.Leader()));
        },
        members: 1, machine: Props.Create(() => new Prices("prices")));

    [Theory]
    [InlineData("prices", 0)]
    [InlineData("other", 1)]
    public void Rows_of_an_omitted_table_only_cause_a_warning_if_no_table_is_added(string table, int expected) => TableGroup.Run(
        group =>
        {
            group.Execute<int>(new SetPrice("tea", 3));
            group.Snapshot();

            Restart(group, Props.Create(() => new Prices(table)));
            var (system, warnings) = (group.World["n1"].System, new List<string>());
            system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Recorder(warnings))), typeof(Warning));
            group.AssertConverged();
            Assert.Equal(expected, warnings.Count(static text => text.Contains("rows in the table \"prices\"", StringComparison.Ordinal)));
        },
        members: 1, machine: Props.Create<TwoTables>());

    [Fact]
    public void Renamed_table_stops_the_replica_unless_the_old_one_is_marked_as_dropped() => TableGroup.Run(
        static group =>
        {
            group.Execute<int>(new SetPrice("tea", 3));
            group.Snapshot();

            Restart(group, Props.Create(() => new Prices("renamed")));
            AwaitFault(group, "[DroppedTable(\"prices\")]");

            Restart(group, Props.Create(() => new Prices("prices")));
            Assert.Equal("3 euros", group.Query<string>(new GetPrice("tea"), group.Leader()));

            Restart(group, Props.Create<Replaced>());
            Assert.Equal("0 euros", group.Query<string>(new GetPrice("tea"), group.Leader()));
        },
        members: 1, machine: Props.Create(() => new Prices("prices")));

    [Fact]
    public void Version_that_replaces_a_table_is_activated_in_a_new_group() => TableGroup.Run(
        static group =>
        {
            group.Execute<int>(new SetPrice("coffee", 4));
            group.Until(() => group.Status("n1").StateMachineVersion == 2);

            Assert.Equal("4 euros", group.Query<string>(new GetPrice("coffee"), group.Leader()));
        },
        machine: Props.Create<RenamedInVersion2>());

    [Theory]
    [InlineData(typeof(ReplacedInVersion2))]
    [InlineData(typeof(OtherTypesInVersion2))]
    public void Version_that_renames_a_table_is_not_activated_unlike_one_that_replaces_it(Type replacing) => TableGroup.Run(
        group =>
        {
            group.Execute<int>(new SetPrice("tea", 3));

            Restart(group, Props.Create<RenamedInVersion2>());
            group.Until(() => group.Status("n1").UpgradeWarning?.Contains("DroppedTable", StringComparison.Ordinal) == true);
            group.Execute<int>(new SetPrice("coffee", 4));
            Assert.Equal("3 euros", group.Query<string>(new GetPrice("tea"), group.Leader()));

            Restart(group, Props.Create(replacing));
            group.Until(() => group.Status("n1").StateMachineVersion == 2);
        },
        members: 1, machine: Props.Create(() => new Prices("prices")));

    public static TheoryData<int> WriteDelays => [0, 200, 400, 600, 800, 1000, 1200];

    [Theory]
    [MemberData(nameof(WriteDelays))]
    public void First_row_of_a_renamed_table_stays_readable_if_it_is_written_around_the_switch(int milliseconds) => TableGroup.Run(
        group =>
        {
            group.AssertConverged();
            Array.ForEach(["n1", "n2", "n3"], node => group.World[node].Kill());
            Array.ForEach(["n1", "n2"], node => group.Group.Start(node, Props.Create<RenamedInVersion2>()));
            var leader = group.Leader();
            group.World.RunFor(TimeSpan.FromSeconds(5));

            // With slow disks, the command is in the log but uncommitted when the last member confirms the version, for one of the delays.
            foreach (var node in group.Running)
                group.World[node].Disk.WriteLatency = Latency.Between(TimeSpan.FromMilliseconds(240), TimeSpan.FromMilliseconds(250));
            group.Group.Start("n3", Props.Create<RenamedInVersion2>());
            group.World.RunFor(TimeSpan.FromMilliseconds(milliseconds));
            group.Execute<int>(new SetPrice("tea", 3), leader);

            group.World.RunFor(TimeSpan.FromSeconds(5));
            Assert.Equal("3 euros", group.Query<string>(new GetPrice("tea"), group.Leader()));
        },
        machine: Props.Create(() => new Prices("prices")));

    private static void Restart(TableGroup group, Props machine)
    {
        group.World["n1"].Kill();
        group.Group.Start("n1", machine);
    }

    private static void AwaitFault(TableGroup group, string text) =>
        group.Until(() => group.Status("n1").Fault?.Contains(text, StringComparison.Ordinal) == true);

    private static string WipeAllButTables(TableGroup group, string node)
    {
        var file = Assert.Single(group.Files(node).List());
        group.World[node].Kill();
        group.World[node].Disk.Wipe();
        group.Files(node).Open(file, cacheBytes: 0).Dispose();
        return file;
    }

    private sealed class Recorder(List<string> warnings) : UntypedActor
    {
        protected override void OnReceive(object message) => warnings.Add($"{((Warning)message).Message}");
    }

    private class Prices : TableStateMachine
    {
        public Prices(string table)
        {
            var prices = Table<string, int>(table);
            Command<SetPrice>(set => prices[set.Item] = set.Euros);
            Query<GetPrice>(get => $"{prices.Get(get.Item)} euros");
        }
    }

    private sealed class TwoTables : Prices
    {
        public TwoTables()
            : base("prices") => Table<string, int>("other");
    }

    [DroppedTable("prices")]
    private sealed class Replaced() : Prices("renamed");

    [StateMachineVersion(2)]
    private class RenamedInVersion2 : Prices
    {
        public RenamedInVersion2()
            : base("renamed") => Upgrade(Props.Create(() => new Prices("prices")));
    }

    [DroppedTable("prices")]
    private sealed class ReplacedInVersion2 : RenamedInVersion2;

    [StateMachineVersion(2)]
    private sealed class OtherTypesInVersion2 : TableStateMachine
    {
        public OtherTypesInVersion2()
        {
            var labels = Table<string, string>("labels");
            Command<SetPrice>(set => labels[set.Item] = $"{set.Euros}");
            Upgrade(Props.Create(() => new Prices("prices")));
        }
    }

    [StateMachineVersion(2)]
    private sealed class PricesByNumber : TableStateMachine
    {
        public PricesByNumber()
        {
            var prices = Table<long, int>("prices");
            Command<SetPrice>(set => prices[set.Item.Length] = set.Euros);
            Upgrade(Props.Create(() => new Prices("prices")));
        }
    }
}
