using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Reflection;
using System.Runtime.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Collections;

/// <summary>Makes the contracts of sets and dictionaries keep their comparers, as <see cref="ComparerMarks"/>.</summary>
/// <param name="marks">Names and rebuilds comparers.</param>
/// <param name="toleratesUnknown">True to read a message without a comparer that this process cannot rebuild.</param>
internal sealed class StoredComparers(ComparerMarks marks, bool toleratesUnknown)
{
    /// <summary>Makes a contract pass the mark to the writer. Json.NET may then refuse to read with that contract.</summary>
    public void Write(JsonArrayContract contract)
    {
        if (ComparerAccess.Of(contract.UnderlyingType) is not { MayHaveComparer: true } access)
            return;
        contract.OnSerializingCallbacks.Add((collection, _) => PayloadSession.Current.ComparerMark = PayloadSession.Rules.OmitsComparers
            ? null
            : ComparerMarks.Join(marks.IdOf(access.CustomComparer(collection)), marks.IdOf(access.SecondaryComparer(collection))));
        contract.OnSerializedCallbacks.Add(static (_, _) => PayloadSession.Current.ComparerMark = null);
    }

    /// <summary>Makes a contract create its collection with the marked comparer. A derived class chooses its comparer itself.</summary>
    public void Read(JsonArrayContract contract)
    {
        var (type, access) = (contract.CreatedType, ComparerAccess.Of(contract.CreatedType));
        if (!access.MayHaveComparer || !type.IsGenericType || type.Namespace?.StartsWith("System.", StringComparison.Ordinal) != true)
            return;
        var arguments = type.GenericTypeArguments;
        var expected = access.ComparerType ?? typeof(IEqualityComparer<>).MakeGenericType(arguments[0]);
        if (contract is { OverrideCreator: { } create, HasParameterizedCreator: true })
        {
            var build = typeof(StoredComparers)
                .GetMethod(arguments.Length == 2 ? nameof(BuildPairs) : nameof(BuildSet), BindingFlags.Static | BindingFlags.NonPublic)!
                .MakeGenericMethod(arguments).CreateDelegate<Func<Type, object, object, object>>();
            Type[] accepted = access.ComparerType is null ? [expected, typeof(IComparer<>).MakeGenericType(arguments[0])] : [expected];
            contract.OverrideCreator = items => Marked(accepted) is { } comparer ? build(type, items[0]!, comparer) : create(items);
            if (type.GetMethod("WithComparers", [expected, typeof(IEqualityComparer<>).MakeGenericType(arguments[^1])]) is { } replace)
                contract.OverrideCreator = WithValueComparer(contract.OverrideCreator, replace, access);
        }
        else if (contract.DefaultCreator is { } createEmpty && type.GetConstructor([expected]) is { } constructor)
        {
            Type[] accepted = [expected];
            contract.DefaultCreator = () => OwnersComparers.OrInterim(Marked(accepted)) is { } comparer
                ? constructor.Invoke([comparer])
                : createEmpty();
        }
    }

    /// <summary>Makes a contract keep those comparers of its get-only collections that have no mark.</summary>
    public void Read(JsonObjectContract contract) => OwnersComparers.Apply(contract, marks);

    private static object BuildSet<T>(Type type, object stored, object comparer)
    {
        var items = (ICollection<T>)stored;
        IEnumerable<T> set = type == typeof(ImmutableSortedSet<T>) ? items.ToImmutableSortedSet((IComparer<T>)comparer)
            : type == typeof(FrozenSet<T>) ? items.ToFrozenSet((IEqualityComparer<T>)comparer)
            : items.ToImmutableHashSet((IEqualityComparer<T>)comparer);
        LossyConversions.CheckCount(items.Count, set);
        return set;
    }

    private static object BuildPairs<TKey, TValue>(Type type, object stored, object comparer)
        where TKey : notnull
    {
        var pairs = (ICollection<KeyValuePair<TKey, TValue>>)stored;
        var (order, equality) = (comparer as IComparer<TKey>, comparer as IEqualityComparer<TKey>);
        IDictionary<TKey, TValue> dictionary = type == typeof(ImmutableDictionary<TKey, TValue>) ? pairs.ToImmutableDictionary(equality)
            : type == typeof(FrozenDictionary<TKey, TValue>) ? pairs.ToFrozenDictionary(equality)
            : type == typeof(ImmutableSortedDictionary<TKey, TValue>) || equality is null ? pairs.ToImmutableSortedDictionary(order)
            : pairs.ToDictionary(equality);
        LossyConversions.CheckCount(pairs.Count, dictionary);
        return type == typeof(ReadOnlyDictionary<TKey, TValue>) ? dictionary.AsReadOnly() : dictionary;
    }

    private ObjectConstructor<object> WithValueComparer(ObjectConstructor<object> create, MethodInfo replace, ComparerAccess access)
    {
        Type[] accepted = [replace.GetParameters()[1].ParameterType];
        return items => create(items) is var created && Marked(accepted, isOfValues: true) is { } values
            ? replace.Invoke(created, [access.CustomComparer(created), values])!
            : created;
    }

    private object? Marked(Type[] accepted, bool isOfValues = false)
    {
        if (PayloadReader.Current is not { ComparerMark: { } both } reader)
            return null;
        var (ofKeys, ofValues) = ComparerMarks.Split(both);
        if ((isOfValues ? ofValues : ofKeys) is not [_, ..] id)
            return null;
        try
        {
            return marks.Rebuild(id, accepted);
        }
        catch (Exception unknown) when (unknown is not OutOfMemoryException)
        {
            var problem = $"The comparer \"{ComparerMarks.NameIn(id)}\" of \"{reader.MemberPath}\" cannot be rebuilt on this node. "
                + $"{unknown.Message} Make its type or culture available here, and declare a renamed type with [FormerName].";
            if (reader.IsState || AllowedTypes.IsEnforced)
                throw new UnknownMemberException(problem);
            if (PayloadSession.Rules.RequiresComparers)
                throw new SerializationException(problem);
            if (!toleratesUnknown)
                throw new SerializationException($"{problem} With akka.smr.group.lossy-state = warn, the message is read without it.");
            reader.LostComparer ??= problem;
            return null;
        }
    }
}
