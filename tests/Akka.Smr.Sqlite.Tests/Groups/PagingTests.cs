using Akka.Actor;
using Akka.Smr.Sqlite.Tests.Machines;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Groups;

public sealed class PagingTests
{
    [Fact]
    public void Default_and_null_start_before_negative_keys_and_zero_is_a_key() => TableGroup.Run(
        group => Assert.Equal([3, 3, 1, 1], group.Execute<int[]>(new Count())), members: 1, machine: Props.Create<Numbers>());

    private sealed class Numbers : TableStateMachine
    {
        public Numbers()
        {
            var rows = Table<long, int>("rows");
            Command<Count>(_ =>
            {
                rows[-1] = rows[0] = rows[1] = 7;
                return new[] { rows.Range(default, 9).Count, CountAfter(null), CountAfter(0), rows.Range(0, 9).Count };
            });

            int CountAfter(long? key) => rows.Range(key, 9).Count;
        }
    }
}
