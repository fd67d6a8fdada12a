using System.Globalization;
using Akka.Smr.StateMachines;
using KeyValue.Store;

namespace KeyValue.TestHooks;

/// <summary>A part of the store's commands on a table, with events, so that tests can corrupt those kinds of files.</summary>
internal sealed class TableMachine : TableStateMachine
{
    private const int MaxEventCharacters = 50_000;

    public TableMachine()
    {
        var entries = Table<string, Text>("entries");
        Command<Put>(put =>
        {
            entries[put.Key] = new Text(put.Value);
            if (put.Value.Length < MaxEventCharacters)
                Publish(put);
            return new Text(null);
        });
        Command<Increment>(increment =>
        {
            var old = long.Parse(entries.Get(increment.Key)?.Value ?? "0", CultureInfo.InvariantCulture);
            return entries[increment.Key] = new Text((old + increment.By).ToString(CultureInfo.InvariantCulture));
        });
        Command<CompareAndSet>(set =>
        {
            var matches = entries.Get(set.Key)?.Value == set.Expected;
            if (matches)
                entries[set.Key] = new Text(set.Value);
            return new Swapped(matches);
        });
        Query<Get>(get => entries.Get(get.Key) ?? new Text(null));
    }
}
