using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Contracts;

/// <summary>
/// The rule of <see cref="PayloadFormatVersion.Third"/>: a member is omitted if it is unset (its type's default, an empty string or an
/// empty collection) and a reader gets the same value without it. For most members that follows from their declaration. If an initializer,
/// a constructor or a setter could interfere, the output is read back to find out.
/// </summary>
internal static class UnsetMembers
{
    /// <summary>Makes a contract omit unset members.</summary>
    /// <param name="contract">The contract.</param>
    /// <param name="isMadeOfParts">True if a reader passes members to a constructor.</param>
    public static void Omit(JsonObjectContract contract, bool isMadeOfParts)
    {
        foreach (var property in contract.Properties)
        {
            var parameter = isMadeOfParts ? contract.CreatorParameters.GetClosestMatchProperty(property.PropertyName!) : null;
            if (property.Ignored || !property.Readable || contract.ItemRequired is not null
                || HasOwnRule(property) || HasOwnRule(parameter))
                continue;

            // A constructor receives the default of the parameter's type for a missing member, whatever default it declares.
            var isCertain = parameter is null
                ? MemberInitialization.StaysDefault(contract, property)
                : parameter.PropertyType == property.PropertyType
                    || (!parameter.PropertyType!.IsValueType && !property.PropertyType!.IsValueType);
            var (values, condition, isDefault) = (property.ValueProvider!, property.ShouldSerialize, DefaultTestOf(property.PropertyType!));
            property.ShouldSerialize = owner =>
            {
                if (condition?.Invoke(owner) == false)
                    return false;
                var value = values.GetValue(owner);
                return isCertain ? !isDefault(value) : !((isDefault(value) || IsEmpty(value)) && TryOmit(property));
            };
        }
    }

    /// <summary>
    /// Makes a member that is unset mark itself for the <see cref="ComparisonForm"/>. Declared defaults play no part, so a replay in which
    /// a changed initializer produces another value is noticed.
    /// </summary>
    /// <param name="property">The member.</param>
    /// <param name="isArgument">True if a constructor receives it. An empty value then counts as set, as in the third format.</param>
    /// <param name="unsetEnum">Records the member when it is unset; null unless it is an enum.</param>
    public static void Mark(JsonProperty property, bool isArgument, UnsetEnum? unsetEnum)
    {
        if (property.Ignored || !property.Readable)
            return;
        var (values, condition, isDefault) = (property.ValueProvider!, property.ShouldSerialize, DefaultTestOf(property.PropertyType!));
        property.ShouldSerialize = owner =>
        {
            if (condition?.Invoke(owner) == false)
                return false;
            var value = values.GetValue(owner);
            var isUnset = property.DefaultValue is null && (isDefault(value) || (!isArgument && IsEmpty(value)));
            PayloadSession.Current.UnsetMember = isUnset ? property.PropertyName : null;
            if (isUnset)
                unsetEnum?.Record();
            return true;
        };
    }

    /// <summary>Serializes a value without the members that a reader does not need.</summary>
    /// <param name="value">The value.</param>
    /// <param name="write">Serializes with contracts that were passed to <see cref="Omit"/>.</param>
    /// <param name="read">Deserializes the result of <paramref name="write"/>.</param>
    public static byte[] Write(object value, Func<object, byte[]> write, Func<byte[], object?> read)
    {
        var shortest = Write(value, write, omittable: null, out var uncertain);
        if (uncertain is null)
            return shortest;

        var complete = Write(value, write, omittable: [], out _);
        var fromShortest = ReadBack(shortest);
        if (fromShortest.AsSpan().SequenceEqual(complete))
            return shortest;

        // The value may change in a round trip for other reasons, so omissions are judged by their difference to that.
        var expected = ReadBack(complete);
        if (fromShortest.AsSpan().SequenceEqual(expected))
            return shortest;
        var bytes = Write(value, write, uncertain.FindAll(member => IsLossless(Write(value, write, [member], out _))), out _);
        return IsLossless(bytes) ? bytes : complete;

        bool IsLossless(byte[] candidate) => ReadBack(candidate).AsSpan().SequenceEqual(expected);

        byte[] ReadBack(byte[] candidate)
        {
            try
            {
                return read(candidate) is { } copy ? Write(copy, write, omittable: [], out _) : [];
            }
            catch (Exception thrown) when (thrown.GetBaseException() is not (OutOfMemoryException or InsufficientExecutionStackException))
            {
                return [];
            }
        }
    }

    private static byte[] Write(object value, Func<object, byte[]> write, List<JsonProperty>? omittable, out List<JsonProperty>? omitted)
    {
        var session = PayloadSession.Current;
        var outer = (session.Omitted, session.Omittable);
        (session.Omitted, session.Omittable) = (null, omittable);
        try
        {
            var bytes = write(value);
            omitted = session.Omitted;
            return bytes;
        }
        finally
        {
            (session.Omitted, session.Omittable) = outer;
        }
    }

    private static bool TryOmit(JsonProperty property)
    {
        var session = PayloadSession.Current;
        if (session.Omittable?.Contains(property) == false)
            return false;
        if (!(session.Omitted ??= []).Contains(property))
            session.Omitted.Add(property);
        return true;
    }

    /// <summary>True if Json.NET's attributes on the member decide what its absence means.</summary>
    private static bool HasOwnRule(JsonProperty? property) => property is not null
        && (property.Required is Required.Always or Required.AllowNull || property.DefaultValue is not null
            || property.NullValueHandling == NullValueHandling.Include || property.DefaultValueHandling == DefaultValueHandling.Include);

    private static bool IsEmpty(object? value) => value is "" or ICollection { Count: 0 }
        || (value is IEnumerable items and not (string or ICollection) && IsSet(value.GetType()) && !items.Cast<object>().Any());

    // The only common collection that does not implement ICollection.
    private static bool IsSet(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(HashSet<>);

    /// <summary>Returns a test for the exact default. Equality would also accept 0.00m, -0.0 and a time of another kind.</summary>
    public static Func<object?, bool> DefaultTestOf(Type type)
    {
        if (!type.IsValueType || type.IsByRefLike || Nullable.GetUnderlyingType(type) is not null)
            return static value => value is null;
        if (type.IsPrimitive || type.IsEnum || type == typeof(decimal) || type == typeof(Guid) || type == typeof(DateTime))
        {
            var zero = RuntimeHelpers.GetUninitializedObject(type);
            return value => RuntimeHelpers.Equals(value, zero);
        }

        // Other structs may have padding, so their bits cannot be compared.
        var fields = type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Select(field => (Field: field, IsDefault: DefaultTestOf(field.FieldType))).ToArray();
        return value => Array.TrueForAll(fields, one => one.IsDefault(one.Field.GetValue(value)));
    }
}
