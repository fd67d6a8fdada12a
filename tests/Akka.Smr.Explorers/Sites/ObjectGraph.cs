using System.Collections;
using System.Reflection;
using Akka.Smr.Sites.Core;

namespace Akka.Smr.Explorers.Sites;

/// <summary>A value with a number. Equal values have the same instance.</summary>
internal sealed class Numbered<T>(int id, T value)
{
    public int Id => id;

    public T Value => value;
}

/// <summary>
/// Copies and compares the production objects by their fields. So a field that is added to a <see cref="SiteNode"/> becomes part of the
/// explored state by itself.
/// </summary>
internal sealed class ObjectGraph
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly Func<object, object> ShallowCopy =
        typeof(object).GetMethod(nameof(MemberwiseClone), Declared)!.CreateDelegate<Func<object, object>>();

    private readonly Dictionary<Type, Shape> _shapes = [];
    private readonly Dictionary<ulong, object> _numbered = [];

    // The hashes of the parts of numbered values, none of which changes any more.
    private readonly Dictionary<object, ulong> _known = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<object, ulong> _seen = new(ReferenceEqualityComparer.Instance);

    public static ulong Mix(ulong hash, long value)
    {
        hash = (hash ^ (ulong)value) * 0x9E3779B97F4A7C15;
        hash = (hash ^ (hash >> 32)) * 0xD6E8FEB86659FD93;
        return (hash ^ (hash >> 29)) + 1;
    }

    /// <summary>Returns the instance for a value. The caller must not change the value afterwards.</summary>
    public Numbered<T> Number<T>(T value)
        where T : class
    {
        _seen.Clear();
        var hash = HashOf(value);
        if (_numbered.TryGetValue(hash, out var known))
            return (Numbered<T>)known;
        foreach (var (part, own) in _seen)
            _known.Add(part, own);
        return (Numbered<T>)(_numbered[hash] = new Numbered<T>(_numbered.Count + 1, value));
    }

    /// <summary>Copies the classes of the node and their collections. Records and the rules' classes are immutable, and shared.</summary>
    public SiteNode Copy(SiteNode node) => (SiteNode)Copy(node, new Dictionary<object, object>(ReferenceEqualityComparer.Instance))!;

    private object? Copy(object? value, Dictionary<object, object> copies)
    {
        if (value is null || ShapeOf(value.GetType()) is not { IsMutable: true } shape)
            return value;
        if (copies.TryGetValue(value, out var copy))
            return copy;
        if (value is IDictionary source)
        {
            var target = (IDictionary)Activator.CreateInstance(shape.Type, shape.Type.GetProperty("Comparer")!.GetValue(value))!;
            foreach (DictionaryEntry entry in source)
                target.Add(entry.Key, Copy(entry.Value, copies));
            return target;
        }

        if (value is IEnumerable)
            return Activator.CreateInstance(shape.Type, value);
        copy = copies[value] = ShallowCopy(value);
        foreach (var field in shape.Fields.Where(static field => !field.FieldType.IsValueType))
            field.SetValue(copy, Copy(field.GetValue(value), copies));
        return copy;
    }

    private ulong HashOf(object? value)
    {
        switch (value)
        {
            case null:
                return 0;
            case long or int or bool or ulong or Enum:
                return Mix(1, value is ulong bits ? (long)bits : ((IConvertible)value).ToInt64(null));
            case TimeSpan time:
                return Mix(2, time.Ticks);
            case DateTimeOffset time:
                return Mix(3, time.UtcTicks);
            case Guid or Exception:
                return HashOf(value is Exception failure ? failure.Message : value.ToString());
        }

        if (_known.TryGetValue(value, out var hash) || _seen.TryGetValue(value, out hash))
            return hash;
        var shape = ShapeOf(value.GetType());
        hash = Mix(4, value is IEnumerable ? -1 : shape.Id);
        if (value is string text)
        {
            foreach (var character in text)
                hash = Mix(hash, character);
        }
        else if (value is IEnumerable items)
        {
            foreach (var item in items)
                hash = Mix(hash, (long)HashOf(item));
        }
        else
        {
            foreach (var field in shape.Fields)
                hash = Mix(hash, (long)HashOf(field.GetValue(value)));
        }

        if (!shape.Type.IsValueType)
            _seen[value] = hash;
        return hash;
    }

    private Shape ShapeOf(Type type)
    {
        if (_shapes.TryGetValue(type, out var shape))
            return shape;
        if (type.IsPrimitive || type.IsSubclassOf(typeof(Delegate)))
            throw new NotSupportedException($"The explorer cannot compare a {type}.");
        var fields = new List<FieldInfo>();
        for (var each = type; each is not null; each = each.BaseType)
            fields.AddRange(each.GetFields(Declared));
        var isOfNode = type.Namespace?.StartsWith(typeof(SiteNode).Namespace!, StringComparison.Ordinal) == true;
        var isCollection = type.Namespace == typeof(List<>).Namespace;
        var isMutable = type.IsClass && (isCollection || (isOfNode && type.GetMethod("<Clone>$") is null));
        return _shapes[type] = new Shape(type, _shapes.Count, [.. fields], isMutable);
    }

    private sealed record Shape(Type Type, int Id, FieldInfo[] Fields, bool IsMutable);
}
