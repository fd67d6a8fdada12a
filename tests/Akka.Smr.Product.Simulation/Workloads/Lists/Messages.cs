namespace Akka.Smr.Product.Simulation.Workloads.Lists;

/// <summary>A handler's action in addition to the append.</summary>
internal enum AppendKind
{
    Plain,

    /// <summary>Refuses if the list's length is odd, so a second run of the handler may have another outcome.</summary>
    MayRefuse,

    /// <summary>Like <see cref="MayRefuse"/>, but throws after it has made its changes and started a timer.</summary>
    MayThrow,
    StartsTimer,
    StartsEffect,

    /// <summary>Cancels the timer of <see cref="Append.Target"/> if it is pending, and first appends that timer's value.</summary>
    CancelsTimer,

    /// <summary>Has a reply that nearly fills the sessions' cache, which then evicts older replies.</summary>
    HasLargeReply,

    /// <summary>Ends the aggregate.</summary>
    Ends,
}

/// <summary>Appends each value with an event of its own. The reply is the whole list.</summary>
internal sealed record Append(string List, int[] Values, AppendKind Kind = AppendKind.Plain)
{
    public int Target { get; init; }

    /// <summary>The number of characters by which each event is enlarged.</summary>
    public int Padding { get; init; }

    /// <summary>True if it also starts an ordered effect.</summary>
    public bool Notifies { get; init; }

    public bool IsRefusedOn(int length) => Kind is AppendKind.MayRefuse or AppendKind.MayThrow && length % 2 == 1;

    public Numbers Reply(IEnumerable<int> list) => new(Numbers.Of(list).Text.PadRight(Kind == AppendKind.HasLargeReply ? 65_200 : 0));

    /// <summary>Returns the command of the timer, or the result of the effect.</summary>
    public Append FollowUp() => new(List, [-Values[0]]);

    /// <summary>Returns the duration of the timer or effect. Many last long enough to be pending at a fork.</summary>
    public TimeSpan Delay() => TimeSpan.FromMilliseconds(Values[0] % 3 == 0 ? 1 + (Values[0] % 50) : 1 + (Values[0] * 977 % 5000));
}

internal sealed record ReadList(string List);

/// <summary>An event.</summary>
internal record Appended(string List, int Value)
{
    /// <summary>The last value of the list on which the event was decided; zero for an empty list.</summary>
    public int After { get; init; }

    public string Padding { get; init; } = "";
}

/// <summary>The message of an effect.</summary>
internal sealed record Charge(Append Cause, Guid Id);

/// <summary>A list as text, which has value equality and fits into the reason of a refusal.</summary>
internal sealed record Numbers(string Text)
{
    public static Numbers Of(IEnumerable<int> values) => new(string.Join(' ', values));

    public static bool IsRefusal(string? detail) => detail?.Contains("refused on [", StringComparison.Ordinal) == true;

    /// <summary>Returns the list that a refusal names; null for any other failure, or if the length limit has cut the text.</summary>
    public static int[]? InRefusal(string? detail) =>
        detail?.Split("refused on [") is [_, var rest, ..] && rest.Split(']') is [var list, _, ..] ? new Numbers(list).ToArray() : null;

    public string Refusal() => $"refused on [{Text}]";

    public int[] ToArray() => [.. Text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(int.Parse)];
}
