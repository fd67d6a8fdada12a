using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Tests.Support;
using Xunit;

namespace Akka.Smr.Topics.Tests;

/// <summary>Tests the limit on consumer groups, whose offsets never expire.</summary>
public sealed class GroupLimitTests
{
    [Fact]
    public void New_group_past_the_limit_is_refused_until_another_is_deleted() => Machine.Run(
        static machine =>
        {
            machine.Send<Ack>(new CreateTopic { Name = "t", Partitions = 1, Config = new() });
            var producer = new Transactor(machine.Send<object>).Producer;
            machine.Send<object>(new AddToTransaction { Producer = producer, Groups = { "c" } });
            Assert.Equal([ErrorCode.None, ErrorCode.None], [Commit("a"), Join("b")]);

            var staged = machine.Send<Committed>(new StageOffsets { Producer = producer, Commit = Offsets("c") }).Errors[0];
            Assert.All([Commit("c"), Join("c"), staged], static error => Assert.Equal(ErrorCode.GroupMaxSizeReached, error));
            Assert.Equal([ErrorCode.None, ErrorCode.None], [Commit("a"), Join("b")]);
            Assert.Equal(2, machine.RowsIn("groups"));

            machine.Send<Ack>(new DeleteGroup { Group = "a" });
            Assert.Equal([ErrorCode.None, ErrorCode.GroupMaxSizeReached], [Commit("c"), Commit("a")]);

            ErrorCode Commit(string group) => machine.Send<Committed>(Offsets(group)).Errors[0];

            ErrorCode Join(string group) => machine.Send<Joined>(
                new JoinGroup { Group = group, SessionTimeoutMs = 6000, ProtocolType = "p", Protocols = { new NamedBytes { Name = "r" } } })
                .Error;
        },
        maxGroups: 2);

    private static CommitOffsets Offsets(string group) =>
        new() { Group = group, Generation = -1, Offsets = { new GroupOffset { Topic = "t" } } };
}
