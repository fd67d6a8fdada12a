namespace Akka.Smr.Aggregates.Tests.Serializability;

/// <summary>Appends each value with an event of its own. The reply is the list afterwards, unless the append is blind.</summary>
internal sealed record AppendValues(int[] Values, bool IsBlind = false);

/// <summary>Starts a timer that appends a value. The reply is the current list.</summary>
internal sealed record AppendLater(int Value, int Milliseconds);

/// <summary>Is refused, with the list as the reason.</summary>
internal sealed record RefuseWithList;

internal sealed record ReadList;

internal sealed record ValueAppended(int Value);

/// <summary>A list as text, so that it has value equality.</summary>
internal sealed record Numbers(string Text)
{
    public int[] ToArray() => [.. Text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(int.Parse)];
}

/// <summary>The aggregate of the list-append workload.</summary>
internal sealed class NumberList : Aggregate<Numbers>
{
    public NumberList()
        : base(new Numbers(""))
    {
        Command<AppendValues>((_, append) =>
            Persist(append.Values.Select(static value => new ValueAppended(value))).Reply(list => append.IsBlind ? "blind" : list));
        Command<AppendLater>((list, later) =>
        {
            Timers.StartSingleTimer($"{later.Value}", new AppendValues([later.Value]), TimeSpan.FromMilliseconds(later.Milliseconds));
            return Reply(list);
        });
        Command<RefuseWithList>((list, _) => Refuse($"list{list.Text}"));
        Event<ValueAppended>(static (list, appended) => new Numbers($"{list.Text} {appended.Value}"));
        Query<ReadList>(static list => list);
    }
}
