using Akka.Persistence.Journal;
using Akka.Persistence.Log.Tests.Contracts;
using Akka.Persistence.Query;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Query;
using Akka.Smr.Persistence.Tests.Support;
using Akka.Streams.Dsl;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Queries;

/// <summary>Runs the same random history on the replicated journal and on Akka.Persistence.Sql, and compares all reads.</summary>
[Trait("Category", "Slow")]
public sealed class SqlComparisonTests : IDisposable
{
    private static readonly string[] Ids = ["a", "ab", "b", "é/😀", "A"];
    private static readonly string[] Tags = ["red", "red-2", "green", "grün"];

    private readonly SingleNode _node = new(static folder => $$"""
        {{Configurations.Sqlite(folder)}}
        akka.smr.persistence { page-events = 7, refresh-interval = 0 s }
        akka.persistence.query.journal.sql {
          connection-string = "Data Source={{folder.Replace('\\', '/')}}/journal.db;Pooling=False"
          provider-name = "SQLite.MS"
          write-plugin = "akka.persistence.journal.sql"
          refresh-interval = 10 ms
          journal-sequence-retrieval { query-delay = 10 ms, max-tries = 1 }
        }
        """);

    private readonly Dictionary<string, long> _highest = [];
    private JournalDriver[] _journals = [];
    private Random _random = new(0);
    private int _events;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Soak.Seeds(1, 50))];

    public void Dispose() => _node.DisposeAsync().AsTask().Wait();

    [Theory]
    [MemberData(nameof(Seeds))]
    [Trait("Category", "Long")]
    public async Task Recoveries_and_all_eight_queries_return_what_the_SQL_journal_returns(int seed)
    {
        var system = _node.System;
        system.Settings.InjectTopLevelFallback(SqlPersistence.DefaultConfiguration);
        SqlJournal.AwaitStart(system);
        _random = new Random(seed);
        _journals =
        [
            new(system, "akka.persistence.journal.sql", system.ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier)),
            new(system, "akka.persistence.journal.smr", _node.Queries),
        ];
        for (var round = 0; round < 4; round++)
        {
            for (var step = 0; step < 10; step++)
                await (_random.Next(4) == 0 ? Delete(Pick(Ids)) : Write(Pick(Ids), _random.Next(20) == 0 ? 300 : _random.Next(1, 6)));
            await CompareCurrent();
            await CompareLive($"new-{round}");
        }
    }

    private static string Line(EventEnvelope envelope) =>
        $"{envelope.Offset} {envelope.PersistenceId} {envelope.SequenceNr} {envelope.Event} "
        + string.Join(',', envelope.Tags.Order(StringComparer.Ordinal));

    private T Pick<T>(T[] choices) => choices[_random.Next(choices.Length)];

    private Offset AnyOffset() => _random.Next(4) switch
    {
        0 => Offset.NoOffset(),
        1 => Offset.FromEnd(_random.Next(1, 20)),
        _ => Offset.Sequence(_random.Next(_events + 1)),
    };

    private long AnyNumber(string id) => _random.NextInt64(_highest.GetValueOrDefault(id) + 1);

    private async Task Write(string id, int count, string? tag = null)
    {
        var events = Enumerable.Range(0, count).Select(_ =>
        {
            var text = $"e{++_events}{new string('x', _random.Next(100) == 0 ? 70_000 : 0)}";
            string[] tags = [.. Tags.Where(other => other == tag || _random.Next(3) == 0)];
            return tags.Length > 0 ? new Tagged(text, tags) : (object)text;
        }).ToArray();

        // A rejected event leaves a gap in the sequence numbers.
        var first = _highest.GetValueOrDefault(id) + (_random.Next(10) == 0 ? 2 : 1);
        _highest[id] = first + count - 1;
        foreach (var journal in _journals)
            await journal.Write(id, first, events);
    }

    private async Task Delete(string id)
    {
        var to = _random.Next(3) == 0 ? _highest.GetValueOrDefault(id) : AnyNumber(id);
        foreach (var journal in _journals)
            await journal.Delete(id, to);
    }

    private async Task CompareCurrent()
    {
        await Compare(journal => Sorted(((ICurrentPersistenceIdsQuery)journal.Queries).CurrentPersistenceIds()));
        foreach (var id in Ids)
        {
            var (from, to, max) = (AnyNumber(id), Pick([long.MaxValue, AnyNumber(id)]), Pick([long.MaxValue, _random.Next(12)]));
            await Compare(journal => journal.Replay(id, from, to, max));
            await Compare<ICurrentEventsByPersistenceIdQuery>(queries => queries.CurrentEventsByPersistenceId(id, from, to));
        }

        foreach (var (tag, offset) in Tags.Select(tag => (tag, AnyOffset())))
            await Compare<ICurrentEventsByTagQuery>(queries => queries.CurrentEventsByTag(tag, offset));
        foreach (var offset in new[] { Offset.NoOffset(), AnyOffset() })
            await Compare<ICurrentAllEventsQuery>(queries => queries.CurrentAllEvents(offset));
    }

    /// <summary>Starts the live queries, writes more, and ends each query at the last new element that it must return.</summary>
    private async Task CompareLive(string newId)
    {
        var (id, tag, offset) = (Pick(Ids), Pick(Tags), Offset.Sequence(_random.Next(_events + 1)));
        var (from, lastOfId, last) = (AnyNumber(id), $"e{_events + 3}", $"e{_events + 4}");
        var listed = (await _node.All(_node.Queries.CurrentPersistenceIds())).Union([id, newId]).Count();
        Task[] comparisons =
        [
            Compare<IAllEventsQuery>(queries => Through(last, queries.AllEvents(offset))),
            Compare<IEventsByTagQuery>(queries => Through(last, queries.EventsByTag(tag, offset))),
            Compare<IEventsByPersistenceIdQuery>(queries => Through(lastOfId, queries.EventsByPersistenceId(id, from, long.MaxValue))),
            Compare(journal => Sorted(((IPersistenceIdsQuery)journal.Queries).PersistenceIds().Take(listed))),
        ];
        await Write(id, 3);
        await Write(newId, 1, tag);
        await Task.WhenAll(comparisons);

        static Source<EventEnvelope, NotUsed> Through(string name, Source<EventEnvelope, NotUsed> events) =>
            events.TakeWhile(envelope => ((string)envelope.Event).TrimEnd('x') != name, inclusive: true);
    }

    private async Task<IReadOnlyList<string>> Sorted(Source<string, NotUsed> ids) =>
        [.. (await _node.All(ids)).Order(StringComparer.Ordinal)];

    private Task Compare<TQueries>(Func<TQueries, Source<EventEnvelope, NotUsed>> query) =>
        Compare(journal => _node.All(query((TQueries)journal.Queries).Select(Line)));

    private async Task Compare(Func<JournalDriver, Task<IReadOnlyList<string>>> read)
    {
        var results = await Task.WhenAll(_journals.Select(read));
        Assert.Equal(results[0], results[1]);
    }
}
