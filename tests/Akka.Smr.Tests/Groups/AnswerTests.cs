using Akka.Actor;
using Akka.Smr.Raft.Tests;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Tests that a caller receives the handler's return value with its original type.</summary>
public sealed class AnswerTests() : Akka.TestKit.Xunit2.TestKit(Storage)
{
    private const string Storage = """
        akka.loglevel = WARNING
        akka.persistence.journal { plugin = "akka.persistence.journal.inmem", inmem.replay-filter.mode = fail }
        akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
        akka.smr.group { allow-volatile-journal = on, request-timeout = 30s }
        """;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly DateTimeOffset Noon = new(2024, 5, 1, 12, 0, 0, TimeSpan.FromHours(5));

    [Fact]
    [Hazard("57a")]
    public async Task Plain_values_come_as_the_type_that_was_asked_for()
    {
        var shop = Smr.Get(Sys).Start("shop", Props.Create<Shop>());

        // Repeat, because the group may switch to a newer payload format in the meantime.
        for (var i = 0; i < 3; i++)
        {
            Assert.Equal(new Guid(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11), await shop.Ask<Guid>("guid", Patience));
            Assert.Equal(DayOfWeek.Friday, await shop.Ask<DayOfWeek>("day", Patience));
            Assert.Equal((Noon, Noon.Offset), (await shop.Ask<DateTimeOffset>("noon", Patience), (await shop.Ask<DateTimeOffset>("noon", Patience)).Offset));
            Assert.Equal("2024-05-01T12:00:00Z", await shop.Ask<string>("text", Patience));
            Assert.Equal((byte)7, await shop.Ask<byte>("byte", Patience));
            Assert.Equal(1.10m, await shop.Ask<decimal>("price", Patience));
        }
    }

    [Fact]
    [Hazard("57a")]
    public async Task A_null_comes_as_null_and_a_reply_of_another_type_says_that_it_was_done()
    {
        var shop = Smr.Get(Sys).Start("shop", Props.Create<Shop>());
        Assert.Null(await shop.Ask<string?>("nothing", Patience));
        Assert.Null(await shop.Ask<object?>("nothing", Patience));
        Assert.Null(await shop.Ask<int?>("nothing", Patience));
        Assert.Same(Done.Instance, await shop.Ask<Done>("nothing", Patience));

        foreach (var ask in new Func<Task>[] { () => shop.Ask<int>("nothing", Patience), () => shop.Ask<int>("text", Patience), () => shop.Ask<Guid>("day", Patience) })
        {
            var failure = await Assert.ThrowsAsync<SmrUnknownOutcomeException>(ask);
            Assert.Equal(UnknownReason.UnreadableReply, failure.Reason);
            Assert.StartsWith("It was done", failure.Message, StringComparison.Ordinal);
        }

        shop.Tell("nothing", TestActor);
        ExpectMsg<Done>(Patience);
    }

    [Fact]
    [Hazard(60)]
    public async Task What_only_the_second_form_carries_comes_back_once_all_members_have_said_that_they_read_it()
    {
        var echo = Smr.Get(Sys).Start("echo", Props.Create<Echo>());
        await echo.Ask<Note>(new Note("first"), Patience);
        foreach (var content in new object[] { Guid.Empty, 5L, 1.10m, "2024-05-01T12:00:00Z", new Dictionary<Note, int> { [new Note(1)] = 2 } })
            Assert.Equal(content, (await echo.Ask<Note>(new Note(content), Patience)).Content);
    }

    [Fact]
    public async Task Whoever_waits_for_news_sees_them_in_the_next_query()
    {
        Smr.Get(Sys).Start("echo", Props.Create<Echo>());
        var client = Smr.Get(Sys).Client("echo");
        var first = await client.Execute<Note>(new Note(1));
        Assert.True(await client.WaitForNews(0) >= first.Index);

        var waiting = client.WaitForNews(first.Index);
        var second = await client.Execute<Note>(new Note(2));
        var index = await waiting;
        while (index < second.Index)
            index = await client.WaitForNews(index);
        Assert.Equal(second.Index, index);
    }

    [Fact]
    public async Task What_is_no_record_may_be_a_command()
    {
        var echo = Smr.Get(Sys).Start("echo", Props.Create<Echo>());
        for (var i = 0; i < 2; i++)
        {
            Assert.Equal(Guid.Empty, await echo.Ask<Guid>(Guid.Empty, Patience));
            Assert.Equal(DayOfWeek.Friday, await echo.Ask<DayOfWeek>(DayOfWeek.Friday, Patience));
            Assert.Equal([1, 2], (await echo.Ask<Basket>(new Basket([1, 2]), Patience)).Items);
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
