using Akka.Actor;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Tests that a caller receives the handler's return value with its original type.</summary>
public sealed class ReplyTypeTests() : ActorSystemTest(Storage)
{
    private const string Storage = """
        akka.loglevel = WARNING
        akka.persistence.journal { plugin = "akka.persistence.journal.inmem", inmem.replay-filter.mode = fail }
        akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
        akka.smr.group { allow-volatile-journal = on, request-timeout = 30s }
        """;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);
    private static readonly DateTimeOffset Noon = new(2024, 5, 1, 12, 0, 0, TimeSpan.FromHours(5));

    [Fact]
    [Hazard("57a")]
    public async Task Primitive_replies_keep_their_type()
    {
        var shop = Smr.Get(Sys).Start("shop", Props.Create<Shop>());

        // Repeat, because the group may switch to a newer payload format in the meantime.
        for (var i = 0; i < 3; i++)
        {
            Assert.Equal(new Guid(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11), await shop.Ask<Guid>("guid", WaitTimeout));
            Assert.Equal(DayOfWeek.Friday, await shop.Ask<DayOfWeek>("day", WaitTimeout));
            Assert.Equal(
                (Noon, Noon.Offset),
                (await shop.Ask<DateTimeOffset>("noon", WaitTimeout), (await shop.Ask<DateTimeOffset>("noon", WaitTimeout)).Offset));
            Assert.Equal("2024-05-01T12:00:00Z", await shop.Ask<string>("text", WaitTimeout));
            Assert.Equal((byte)7, await shop.Ask<byte>("byte", WaitTimeout));
            Assert.Equal(1.10m, await shop.Ask<decimal>("price", WaitTimeout));
        }
    }

    [Fact]
    [Hazard("57a")]
    public async Task Null_reply_is_returned_as_null_and_a_type_mismatch_reports_that_the_command_was_applied()
    {
        var shop = Smr.Get(Sys).Start("shop", Props.Create<Shop>());
        Assert.Null(await shop.Ask<string?>("nothing", WaitTimeout));
        Assert.Null(await shop.Ask<object?>("nothing", WaitTimeout));
        Assert.Null(await shop.Ask<int?>("nothing", WaitTimeout));
        Assert.Same(Done.Instance, await shop.Ask<Done>("nothing", WaitTimeout));

        foreach (var ask in new Func<Task>[]
        {
            () => shop.Ask<int>("nothing", WaitTimeout),
            () => shop.Ask<int>("text", WaitTimeout),
            () => shop.Ask<Guid>("day", WaitTimeout)
        })
        {
            var failure = await Assert.ThrowsAsync<SmrUnknownOutcomeException>(ask);
            Assert.Equal(UnknownReason.UnreadableReply, failure.Reason);
            Assert.StartsWith("It was done", failure.Message, StringComparison.Ordinal);
        }

        shop.Tell("nothing", TestActor);
        ExpectMsg<Done>(WaitTimeout);
    }

    [Fact]
    [Hazard(60)]
    public async Task Values_that_need_the_second_payload_format_round_trip_once_all_members_support_it()
    {
        var echo = Smr.Get(Sys).Start("echo", Props.Create<Echo>());
        await echo.Ask<Note>(new Note("first"), WaitTimeout);
        foreach (var content in new object[]
        {
            Guid.Empty,
            5L,
            1.10m,
            "2024-05-01T12:00:00Z",
            new Dictionary<Note, int> { [new Note(1)] = 2 }
        })
            Assert.Equal(content, (await echo.Ask<Note>(new Note(content), WaitTimeout)).Content);
    }

    [Fact]
    public async Task WaitForNews_returns_the_index_of_later_commands()
    {
        Smr.Get(Sys).Start("echo", Props.Create<Echo>());
        var client = Smr.Get(Sys).Client("echo");
        var first = await client.Execute<Note>(new Note(1));
        Assert.True(await client.WaitForIndexAfter(0) >= first.Index);

        var waiting = client.WaitForIndexAfter(first.Index);
        var second = await client.Execute<Note>(new Note(2));
        var index = await waiting;
        while (index < second.Index)
            index = await client.WaitForIndexAfter(index);

        // The receipt for the command may follow it.
        Assert.InRange(index, second.Index, second.Index + 2);
    }

    [Fact]
    public async Task Commands_need_not_be_records()
    {
        var echo = Smr.Get(Sys).Start("echo", Props.Create<Echo>());
        for (var i = 0; i < 2; i++)
        {
            Assert.Equal(Guid.Empty, await echo.Ask<Guid>(Guid.Empty, WaitTimeout));
            Assert.Equal(DayOfWeek.Friday, await echo.Ask<DayOfWeek>(DayOfWeek.Friday, WaitTimeout));
            Assert.Equal([1, 2], (await echo.Ask<Basket>(new Basket([1, 2]), WaitTimeout)).Items);
        }
    }

    public sealed record Note(object Content);

    public sealed record Basket(IReadOnlyList<int> Items);

    private sealed class Shop : StateMachineActor
    {
        public Shop()
        {
            Command<string>(c => c switch
            {
                "guid" => new Guid(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11),
                "day" => DayOfWeek.Friday,
                "noon" => Noon,
                "text" => "2024-05-01T12:00:00Z",
                "byte" => (byte)7,
                "price" => 1.10m,
                _ => null,
            });
            Snapshot(() => "", _ => { });
        }
    }

    private sealed class Echo : StateMachineActor
    {
        public Echo()
        {
            Command<object>(c => c);
            Snapshot(() => "", _ => { });
        }
    }
}
