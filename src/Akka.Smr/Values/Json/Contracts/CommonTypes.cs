using System.Collections;
using System.Diagnostics;
using System.Reflection;
using Akka.Smr.Values.Json.Converters;
using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Contracts;

/// <summary>
/// Extends the contracts of the fourth format by the types that it supports from <see cref="Feature.CommonTypes"/> on. A value that
/// version 1.2.0 reads back correctly keeps its bytes. Libraries are recognized by names and attributes, so none needs a reference.
/// </summary>
internal static class CommonTypes
{
    private const string FSharpMap = "Microsoft.FSharp.Collections.FSharpMap`2";

    /// <summary>Returns the contract to use instead of the given one, which it may change.</summary>
    public static JsonContract Extend(JsonContract contract, Type declared, bool reads)
    {
        var type = contract.CreatedType;
        switch (contract)
        {
            case { Converter: not null } or { InternalConverter: not null }:
                return contract;
            case JsonPrimitiveContract scalar when ValueObjects.IsUnreadableScalar(scalar):
                var converted = new JsonObjectContract(declared);
                ValueObjects.Apply(converted, reads);
                return converted;
            case JsonArrayContract when type.IsGenericType && type.GetGenericTypeDefinition().FullName == FSharpMap:
                return (JsonContract)typeof(CommonTypes).GetMethod(nameof(OfMap), BindingFlags.Static | BindingFlags.NonPublic)!
                    .MakeGenericMethod(type.GenericTypeArguments).Invoke(null, [type, reads])!;
            case JsonObjectContract when TextValues.Instance.CanConvert(type):
                contract.Converter = TextValues.Instance;
                return contract;
            case JsonObjectContract members:
                foreach (var member in members.Properties.Where(one => !reads && one is { Writable: true, HasMemberAttribute: false }))
                    OmitIfUnavailable(member);
                ExtendMembers(members, reads);
                return members;
            default:
                return contract;
        }
    }

    /// <summary>
    /// Leaves out a property while its getter throws <see cref="InvalidOperationException"/>, as the value of a failed result does. The
    /// loss check still compares the fields.
    /// </summary>
    private static void OmitIfUnavailable(JsonProperty member)
    {
        if (MemberInitialization.StorageOf(member) is not null)
            return;
        var condition = member.ShouldSerialize;
        member.ShouldSerialize = owner =>
        {
            try
            {
                var isWritten = condition?.Invoke(owner) != false;
                if (isWritten && !PayloadSession.Rules.PrecedesDomainValues)
                    member.ValueProvider!.GetValue(owner);
                return isWritten;
            }
            catch (JsonException thrown)
                when (thrown.GetBaseException() is InvalidOperationException && !PayloadSession.Rules.PrecedesDomainValues)
            {
                return false;
            }
        };
    }

    private static void ExtendMembers(JsonObjectContract contract, bool reads)
    {
        if (contract.CreatedType == typeof(ActivityTraceId))
            StoreTraceId(contract, static text => ActivityTraceId.CreateFromString(text), reads);
        else if (contract.CreatedType == typeof(ActivitySpanId))
            StoreTraceId(contract, static text => ActivitySpanId.CreateFromString(text), reads);
        else if (ValueObjects.NeedsConverter(contract))
            ValueObjects.Apply(contract, reads);
        else if (!ProtobufMembers.TryApply(contract, reads))
            NamedInstanceContract.Apply(contract, reads);
    }

    // A retry belongs to another span, and often to another trace.
    private static void StoreTraceId<T>(JsonObjectContract contract, Func<string, T> parse, bool reads)
        where T : struct
    {
        var text = new StandIn("$text", typeof(string), static id => !id.Equals(default(T)), static id => id.ToString()!)
        {
            IdentifiesRequest = false,
        };
        new Reconstruction(contract).Intercept(text.AddTo(contract, reads), content => parse((string)content));
    }

    private static JsonObjectContract OfMap<TKey, TValue>(Type type, bool reads)
    {
        var contract = new JsonObjectContract(type);
        var items = new StandIn(
            "$items", typeof(KeyValuePair<TKey, TValue>[]), static _ => true,
            static map => ((IEnumerable<KeyValuePair<TKey, TValue>>)map).ToArray());
        new Reconstruction(contract).Intercept(items.AddTo(contract, reads), content =>
        {
            var pairs = (KeyValuePair<TKey, TValue>[])content;
            var map = (IEnumerable)Activator.CreateInstance(type, pairs.Select(static pair => Tuple.Create(pair.Key, pair.Value)))!;
            LossyConversions.CheckCount(pairs.Length, map);
            return map;
        });
        return contract;
    }
}
