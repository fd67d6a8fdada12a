using Akka.Actor;
using Akka.Smr.Coordination;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Topics;
using Akka.Streams;
using Akka.Streams.Dsl;
using static Released.Support;

namespace Released;

/// <summary>Numbered rounds of writes to coordination, the replicated journal and a topic.</summary>
internal sealed class ServiceLoad(ActorSystem system)
{
    private readonly Coordination _coordination = Coordination.Get(system);
    private readonly TopicsClient _topics = ReplicatedTopics.Get(system).Client();

    private KeyStore Store => _coordination.Keys;

    public Task SetUp() => _topics.Create("mail", 1);

    public Task Write(int round) => Task.WhenAll(WriteKeys(round), WriteJournal(round), SendAndConsume(round));

    /// <summary>Checks that every round is there once.</summary>
    public async Task Verify(int rounds)
    {
        RequireEqual(rounds, (await Store.Get("round"))?.Text);
        RequireEqual(UpTo(rounds), (await Store.List(KeyRange.Prefix("queue/"))).Entries.Select(entry => entry.Text));

        var diary = system.ActorOf(Props.Create<Diary>());
        RequireEqual(
            $"snapshot {rounds / 4 * 4}, last {rounds}: {string.Join(' ', UpTo(rounds).Select(Note))}",
            await diary.Ask<string>(new GetState(), Patience));
        await diary.GracefulStop(Patience);

        var mail = await _topics.ReadCurrent("mail").RunWith(Sink.Seq<ConsumedRecord>(), system.Materializer());
        RequireEqual(UpTo(rounds), mail.Select(record => Text(record.Value)));
        RequireEqual(0, (await _topics.Status()).ConsumerGroups.Single(group => group.Name == "mailer").Lag);
    }

    private static Noted Note(int round) => new(round, "text");

    private async Task WriteKeys(int round)
    {
        await using var session = await _coordination.OpenSession();
        var previous = round == 1 ? KeyCondition.Missing("round") : KeyCondition.HasValue("round", $"{round - 1}");
        Require((await Store.Transact([previous], [KeyOperation.Put("round", $"{round}")])).Succeeded);
        await Store.PutNext("queue/", Bytes($"{round}"));
        await Store.Put("writer", $"{round}", session);
    }

    private async Task WriteJournal(int round)
    {
        var diary = system.ActorOf(Props.Create<Diary>());
        RequireEqual(round, await diary.Ask<long>(Note(round), Patience));
        if (round % 4 == 0)
            await diary.Ask<bool>(new SnapshotAndDelete(round - 1), Patience);
        await diary.GracefulStop(Patience);
    }

    private async Task SendAndConsume(int round)
    {
        await _topics.Send("mail", "ann", Bytes($"{round}"));

        // A commit fails after a rebalance, and the record is then delivered again.
        var consumed = await _topics.Consume("mail", "mailer")
            .SelectAsync(1, async message => await message.Commit() ? Text(message.Record.Value) : "")
            .Where(value => value.Length > 0).RunWith(Sink.First<string>(), system.Materializer()).WaitAsync(Patience);
        RequireEqual(round, consumed);
    }
}
