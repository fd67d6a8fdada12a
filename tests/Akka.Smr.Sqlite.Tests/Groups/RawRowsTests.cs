using Akka.Actor;
using Akka.Smr.Sqlite.Tests.Machines;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Groups;

/// <summary>The rows that a state machine declares through <see cref="StateMachineApi"/>, as a shard does.</summary>
public sealed class RawRowsTests
{
    [Fact]
    public void Snapshot_of_a_state_in_memory_is_restored_into_rows_and_a_lagging_member_copies_them() => TableGroup.Run(
        static group =>
        {
            group.Execute<int>(new SetPrice("tea", 3));
            group.Until(() => group.Running.All(node => group.Status(node).AppliedIndex == group.Status(group.Leader()).LastLogIndex));
            foreach (var node in group.Group.Members)
                TableGroup.Done(group.Await(group[node].TakeSnapshot()));
            foreach (var node in group.Group.Members)
                group.World[node].Kill();
            group.Group.Start("n1", Props.Create<RawPrices>());
            group.Group.Start("n2", Props.Create<RawPrices>());
            group.Execute<int>(new SetPrice("rum", 20));
            group.Snapshot();

            group.Group.Start("n3", Props.Create<RawPrices>());
            group.AssertConverged();
            Assert.Single(group.Files("n3").List());
            foreach (var (item, price) in new[] { ("tea", "3 euros"), ("rum", "20 euros") })
                Assert.Equal(price, group.Await(group["n3"].Query<string>(new GetPrice(item), ReadConsistency.Local)).Value);
        },
        machine: Props.Create<PricesInMemory>());

    private sealed class RawPrices : StateMachineBase
    {
        public RawPrices()
            : base(static () => { })
        {
            var api = new StateMachineApi(this);
            api.DeclareRows(recordsIndexes: false);
            api.Declare(new Handler<SetPrice>(set => Put(set.Item, set.Euros), isQuery: false));
            api.Declare(new Handler<GetPrice>(get => $"{api.Rows.Find(KeyOf(get.Item))?.Value.Span[0]} euros", isQuery: true));
            api.DeclareSnapshot<Dictionary<string, int>>(
                static () => [], static () => { }, old => old.ToList().ForEach(row => Put(row.Key, row.Value)));
            api.DeclareDigest(destination => api.Rows.WriteDigest(destination));

            int Put(string item, int euros)
            {
                api.Rows.Put(KeyOf(item), [(byte)euros]);
                return euros;
            }
        }

        private static byte[] KeyOf(string item) => System.Text.Encoding.UTF8.GetBytes(item);
    }
}
