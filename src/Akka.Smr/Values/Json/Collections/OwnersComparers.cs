using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Smr.Values.Json.Contracts;
using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Collections;

/// <summary>
/// Keeps a comparer that cannot be stored, such as a lambda, if a constructor gives it to a get-only set or dictionary. The stored
/// collection replaces the constructor's one, so it is rebuilt with that comparer. A member with a setter is left alone, because nothing
/// tells whether it still had the constructor's comparer.
/// </summary>
internal static class OwnersComparers
{
    private const BindingFlags Instance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly ConditionalWeakTable<object, object?> Kept = [];

    private static PayloadReader? Reader => PayloadSession.Rules.IgnoresOwnersComparers ? null : PayloadReader.Current;

    /// <summary>Makes the get-only collections of a contract keep their comparers.</summary>
    public static void Apply(JsonObjectContract contract, ComparerMarks marks)
    {
        foreach (var member in contract.Properties)
        {
            if (member is not { Ignored: false, Writable: true, ValueProvider: { } values, PropertyType: { } type }
                || !type.IsAssignableTo(typeof(IEnumerable))
                || !(values is FieldValue || member.DeclaringType?.GetField(member.UnderlyingName!, Instance) is { IsInitOnly: true }))
            {
                continue;
            }

            member.ValueProvider = new Refill(values, marks);
            if (ChangedTypes.HasDefaultHandling(member) && contract.ItemConverter is null && InterimFor(type) is { } interim
                && contract.CreatorParameters.GetClosestMatchProperty(member.PropertyName!) is null)
                member.Converter = new InterimConverter(interim);
        }
    }

    /// <summary>Returns the comparer for a collection that is being created: the marked one, or else an interim one, or null.</summary>
    public static object? OrInterim(object? marked)
    {
        if (PayloadReader.Current is not { InterimComparer: { } interim } reader)
            return marked;
        reader.InterimComparer = null;
        return marked ?? interim;
    }

    /// <summary>
    /// Returns true if a comparer was kept by this class, and is not evidently the original one of the same type. Another constructor or
    /// argument may have chosen another lambda or value.
    /// </summary>
    public static bool IsOther(object restored, object original) => Kept.TryGetValue(restored, out _)
        && !HaveEqualFields(restored, original, static (one, other) => (one, other) is (Delegate first, Delegate second)
            ? first.Method == second.Method && HaveEqualFields(first.Target, second.Target, Equals)
            : Equals(one, other));

    private static bool HaveEqualFields(object? one, object? other, Func<object?, object?, bool> areEqual)
    {
        if (one?.GetType() != other?.GetType())
            return false;
        for (var type = one?.GetType(); type is not null; type = type.BaseType)
        {
            if (!type.GetFields(Instance).All(field => areEqual(field.GetValue(one), field.GetValue(other))))
                return false;
        }

        return true;
    }

    /// <summary>Returns a comparer that accepts any item, for a sorted collection whose default comparer would throw; else null.</summary>
    private static object? InterimFor(Type type) =>
        type.Namespace == typeof(SortedSet<>).Namespace && ComparerAccess.Of(type).ComparerType is { GenericTypeArguments: [var key] } order
        && order == typeof(IComparer<>).MakeGenericType(key) && (Nullable.GetUnderlyingType(key) ?? key) is var plain
        && !plain.IsAssignableTo(typeof(IComparable)) && !plain.IsAssignableTo(typeof(IComparable<>).MakeGenericType(plain))
            ? Activator.CreateInstance(typeof(Interim<>).MakeGenericType(key))
            : null;

    private static object Copy<T>(object items, object target)
    {
        foreach (var item in (IEnumerable<T>)items)
            ((ICollection<T>)target).Add(item);
        LossyConversions.CheckCount(((ICollection<T>)items).Count, (IEnumerable)target);
        return target;
    }

    /// <summary>Assigns a get-only member.</summary>
    private sealed class Refill(IValueProvider values, ComparerMarks marks) : IValueProvider
    {
        public object? GetValue(object target) => values.GetValue(target);

        public void SetValue(object target, object? value)
        {
            if (value is not null && Reader is { } reader)
                value = For(target, value, reader);
            values.SetValue(target, value);
        }

        private object For(object owner, object stored, PayloadReader reader)
        {
            var (type, access) = (stored.GetType(), ComparerAccess.Of(stored.GetType()));
            if (access.ComparerType is null || access.CustomComparer(stored) is not (null or Interim))
                return stored;
            var comparer = values.GetValue(owner) is { } own && own.GetType() == type ? access.CustomComparer(own) : null;

            // A comparer that can be stored has a mark, unless the data is older than that comparer.
            if (comparer is not null && marks.IdOf(comparer) is not null)
                comparer = null;
            if ((comparer is null && access.CustomComparer(stored) is null) || type.GetConstructor([access.ComparerType]) is not { } create
                || type.GetInterface(typeof(ICollection<>).Name) is not { } items)
            {
                return stored;
            }

            if (comparer is not null)
                Kept.TryAdd(comparer, null);
            if (reader.Replaced.TryGetValue(stored, out var shared))
                return shared;
            var copy = typeof(OwnersComparers).GetMethod(nameof(Copy), BindingFlags.Static | BindingFlags.NonPublic)!
                .MakeGenericMethod(items.GenericTypeArguments).CreateDelegate<Func<object, object, object>>();
            return reader.Replaced[stored] = copy(stored, create.Invoke([comparer]));
        }
    }

    /// <summary>Reads a collection before its owner's comparer is known. An owner with constructor arguments does not exist yet.</summary>
    private sealed class InterimConverter(object interim) : JsonConverter
    {
        public override bool CanWrite => false;

        public override bool CanConvert(Type objectType) => true;

        public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) => throw new NotSupportedException();

        public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer)
        {
            var payload = Reader;
            payload?.InterimComparer = interim;
            var collection = CollectionConversion.Read(reader, objectType, serializer);
            payload?.InterimComparer = null;
            return collection;
        }
    }

    /// <summary>A comparer for which no two items are equal.</summary>
    private class Interim;

    private sealed class Interim<T> : Interim, IComparer<T>
    {
        public int Compare(T? x, T? y) => 1;
    }
}
