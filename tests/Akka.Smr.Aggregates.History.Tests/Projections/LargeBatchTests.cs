using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.History.Archiving;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Events;
using Akka.Streams.Dsl;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests.Projections;

/// <summary>Runs one turn of a projection that is far behind, on a scripted source and database.</summary>
public sealed class LargeBatchTests
{
    private const int Events = 20_000;

    [Fact]
    public async Task Batch_that_is_too_large_for_the_code_is_repeated_in_parts_within_the_turn()
    {
        var script = new Script { MaxEvents = 6000 };

        await Run(script);

        Assert.Equal(Enumerable.Range(1, Events), script.Applied);
        Assert.InRange(script.Failed.Count, 1, 2);
        Assert.InRange(script.Committed.Max(), BatchLimit.UsualEvents + 1, script.MaxEvents);
    }

    [Fact]
    public async Task Failing_event_in_a_large_batch_is_found_in_few_attempts()
    {
        var script = new Script { Poison = 12_345 };

        await Run(script);

        Assert.Equal(Enumerable.Range(1, Events).Where(number => number != script.Poison), script.Applied);
        Assert.InRange(script.Failed[0], script.Poison - 1, Events);
        Assert.InRange(script.Failed.Count, 2, 16);
        Assert.InRange(script.Failed.Sum(), 0, 2 * Events);
    }

    [Fact]
    public async Task Large_events_limit_a_batch_by_their_bytes()
    {
        var script = new Script { Bytes = BatchLimit.MaxBytes / 2000 };

        await Run(script);

        Assert.Equal(2000, script.Committed.Max());
    }

    [Fact]
    public async Task Feeds_and_history_report_the_bytes_of_their_events()
    {
        await using var nodes = new HistoryNodes().Start();
        await nodes.Send("id", new Write(new string('x', 5000)));
        var identity = new ProjectionIdentity("bytes", 1, HistoryNodes.Region, IsOfRegion: true);
        var feeds = new FeedSource([new ExportSource(nodes.Smr, HistoryNodes.Region, IsRegion: true)], identity);

        foreach (var source in new IProjectionSource[] { feeds, new HistorySource(nodes.Smr, HistoryNodes.Region, feeds) })
        {
            var read = await nodes.All(source.After([], new ReaderBacklog(), nodes.Deadline).Where(one => one.Event is not null).Take(1));
            Assert.InRange(read[0].Bytes, 5000, 6000);
        }
    }

    private static async Task Run(Script script)
    {
        await using var nodes = new HistoryNodes(more: "history = \"\", shards = 1").Start(withJournal: false);
        var identity = new ProjectionIdentity("large", 1, HistoryNodes.Region, IsOfRegion: true, AcceptsTrimmedFeed: true);
        var context = new ProjectionContext(nodes.Smr, identity, script, new(TimeSpan.FromHours(1), TimeSpan.FromHours(1)));
        var limit = new BatchLimit(TimeSpan.FromHours(1));
        while (limit.Events < BatchLimit.MaxEvents)
            limit.OnCommitted(limit.Events, TimeSpan.Zero);

        await new ProjectionTurn(context, script, ProjectionRow.Unused, limit).Run(nodes.Deadline);
    }

    /// <summary>The first batch waits until the reader has a full one. The last event loses the token, which ends the turn.</summary>
    private sealed class Script : IProjectionSource, IProjectionStore
    {
        private int _emitted;

        public int MaxEvents { get; init; } = int.MaxValue;

        public int Poison { get; init; }

        public int Bytes { get; init; } = 1;

        public List<int> Applied { get; } = [];

        public List<int> Committed { get; } = [];

        public List<int> Failed { get; } = [];

        public string Key => "the script";

        public Source<ProjectedEvent, NotUsed> After(
            IReadOnlyList<ExportMark> marks, ReaderBacklog backlog, CancellationToken cancellation) =>
            Source.From(Enumerable.Range(1, Events)).Concat(Source.Never<int>()).Select(number =>
            {
                Volatile.Write(ref _emitted, number);
                return new ProjectedEvent(new AggregateEvent("id", number, "event"), new ExportMark(1, number, 0), []) { Bytes = Bytes };
            });

        public async Task<bool> Apply(long token, ProjectionRow next, IReadOnlyList<object> events, CancellationToken cancellation)
        {
            var numbers = events.Select(static one => (int)((AggregateEvent)one).Sequence).ToList();
            if (Applied.Count == 0)
            {
                var full = Math.Min(Events, numbers.Count + 1 + (BatchLimit.MaxBytes / Bytes));
                await Polling.Until("the next batch is full", () => Volatile.Read(ref _emitted) >= full);
            }

            if (numbers.Count > MaxEvents || numbers.Contains(Poison))
            {
                Failed.Add(numbers.Count);
                throw numbers.Count > MaxEvents ? new TimeoutException() : new EventFailedException("Failed.", new FormatException());
            }

            Committed.Add(numbers.Count);
            Applied.AddRange(numbers);
            return numbers[^1] < Events;
        }

        public Task<bool> MaySkip(object failed, Exception failure) => Task.FromResult(failure is FormatException);

        public Task<bool> Skip(long token, ProjectionRow next, ProjectedEvent failed, Exception failure, CancellationToken cancellation) =>
            Task.FromResult(true);

        public Task Probe(CancellationToken cancellation) => throw new NotSupportedException();

        public Task<IReadOnlyList<ExportMark>> Beginning(CancellationToken cancellation) => throw new NotSupportedException();

        public Task<ProjectionRow> Load(CancellationToken cancellation) => throw new NotSupportedException();

        public Task Reset(ProjectionRow next, CancellationToken cancellation) => throw new NotSupportedException();
    }
}
