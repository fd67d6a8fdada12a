using System.Collections.Immutable;
using System.Text;
using Akka.Smr.Values.Names;

namespace Akka.Smr.Values.Json.Plain;

/// <summary>The shape of an array, a list, an immutable one of those, or an interface that holds an array or a list.</summary>
/// <param name="created">The type that is stored without a name.</param>
/// <param name="item">The shape of the items.</param>
/// <param name="arrayName">The stored name of an array of the items if the declared type is an interface; otherwise null.</param>
internal sealed class PlainList<T>(Type created, PlainShape item, string? arrayName) : PlainShape
{
    private readonly byte[]? _arrayHead = arrayName is null ? null : Encoding.UTF8.GetBytes($"{{\"$type\":\"{arrayName}\",\"$values\":");

    protected override bool TryWriteValue(in PlainOutput to, object value)
    {
        var type = value.GetType();
        if (type == created)
            return TryWriteItems(to, (IReadOnlyList<T>)value);
        if (_arrayHead is null || (type != typeof(T[]) && !IsCollectionExpression(type)))
            return false;
        to.Write(_arrayHead);
        var isWritten = TryWriteItems(to, (IReadOnlyList<T>)value);
        to.Write("}"u8);
        return isWritten;
    }

    protected override object? ReadValue(ref ReadOnlySpan<byte> json)
    {
        var isNamed = _arrayHead is not null && Skip(ref json, _arrayHead);
        if (isNamed)
            AllowedTypes.Check(typeof(T[]));
        if (ReadItems(ref json) is not { } items || (isNamed && !Skip(ref json, "}"u8)))
            return null;
        return isNamed || created.IsArray ? NewArray(items)
            : created == typeof(List<T>) ? items
            : created == typeof(ImmutableList<T>) ? ImmutableList.CreateRange(items)
            : ImmutableArray.CreateRange(items);
    }

    private static bool IsCollectionExpression(Type type) =>
        type.Name.StartsWith("<>z__ReadOnly", StringComparison.Ordinal) && type.GenericTypeArguments[0] == typeof(T);

    // ToArray would share one empty array, which makes records equal that Json.NET reads as different.
    private static T[] NewArray(List<T> items)
    {
        var array = new T[items.Count];
        items.CopyTo(array);
        return array;
    }

    private bool TryWriteItems(in PlainOutput to, IReadOnlyList<T> items)
    {
        to.Write("["u8);
        var isFirst = true;
        foreach (var one in items)
        {
            if (!isFirst)
                to.Write(","u8);
            if (!item.TryWrite(to, one))
                return false;
            isFirst = false;
        }

        to.Write("]"u8);
        return true;
    }

    private List<T>? ReadItems(ref ReadOnlySpan<byte> json)
    {
        if (!Skip(ref json, "["u8))
            return null;
        var items = new List<T>();
        while (!Skip(ref json, "]"u8))
        {
            if ((items.Count > 0 && !Skip(ref json, ","u8)) || !item.TryRead(ref json, allowsNull: default(T) is null, out var one))
                return null;
            items.Add((T)one!);
        }

        return items;
    }
}
