namespace Akka.Smr.Benchmarks.Endurance.Stores;

/// <summary>Append-only lists in one of the product's stores. Only an append without effect throws a rejection.</summary>
internal interface IListStore
{
    /// <summary>Appends the call's value, and returns the list as of that write.</summary>
    Task<Tail> Append(Call call);

    /// <summary>Returns all that is retained of the list, with every write that was acknowledged before.</summary>
    Task<Tail> Read(Call call);
}

/// <summary>Both a command and its event. The padding makes a leaked message large enough to notice.</summary>
internal sealed record AppendValue(string List, int Value, string Padding)
{
    public static AppendValue Of(Call call) => new(call.ListName(), call.Value, new Random(call.Value).GetHexString(1024));
}

internal sealed record GetTail(string List);
