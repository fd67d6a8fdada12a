using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Akka.Smr.Runtime.Reflection;
using Akka.Smr.Values.Json.Converters;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Contracts;

/// <summary>
/// Creates an object for which Json.NET finds no constructor, or whose constructor throws. It runs the constructor that fits the stored
/// members best, because only a constructor runs the initializers, and then sets the fields. It applies only where reading would otherwise
/// fail, and it changes no bytes.
/// </summary>
internal sealed class ConstructorFallback
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private readonly JsonObjectContract _contract;
    private readonly ConstructorInfo _constructor;
    private readonly bool _fits;
    private readonly ILookup<JsonProperty?, FieldInfo> _fields;

    // The fields that are not stored, and that a constructor assigns.
    private readonly FieldInfo[] _derived;

    private ConstructorFallback(JsonObjectContract contract, ConstructorInfo? chosen)
    {
        _contract = contract;
        _constructor = chosen ?? ConstructorsOf(contract.CreatedType).OrderBy(static one => one.MetadataToken)
            .MaxBy(one => (Fits(one), one.GetParameters().Count(parameter => MemberFor(parameter) is not null)))!;
        _fits = Fits(_constructor);
        var levels = TypeHierarchy.Of(contract.CreatedType);
        _fields = levels.SelectMany(static level => level.GetFields(Declared)).ToLookup(MemberIn);
        var used = levels.SelectMany(ConstructorsOf).SelectMany(static one => MethodCode.Of(one) ?? [])
            .Select(static step => step.Member?.Name).ToHashSet();
        _derived =
            [.. _fields[null].Where(one => used.Contains(one.Name) || used.Contains($"set_{NamedInstances.DeclarationOf(one).Name}"))];
    }

    /// <summary>Adds the fallback to a complete contract that only reads.</summary>
    /// <param name="contract">The contract.</param>
    /// <param name="chosen">The constructor with parameters that Json.NET has chosen, or null.</param>
    public static void Apply(JsonObjectContract contract, ConstructorInfo? chosen)
    {
        var needsNoArguments = contract.DefaultCreator is not null && (contract.OverrideCreator is null || chosen is null);
        if (needsNoArguments || contract.CreatedType.IsAbstract || !NamedInstances.IsOfApplication(contract.CreatedType))
            return;
        var usual = contract.OverrideCreator;
        if (usual is null && chosen is not null)
        {
            var invoker = ConstructorInvoker.Create(chosen);
            usual = arguments => invoker.Invoke(arguments.AsSpan());
        }

        if (usual is null)
            new Reconstruction(contract).PassAllMembers();
        var hasStandIn = StandIn.Of(contract) is not null;
        var fallback = new Lazy<ConstructorFallback>(() => new(contract, chosen));
        contract.OverrideCreator = arguments =>
        {
            try
            {
                if (usual is not null)
                    return usual(arguments);
            }
            catch (Exception thrown) when (IsRejection(thrown) && !(hasStandIn && arguments[^1] is not null))
            {
                // The fallback runs the constructor again, on an object that it can keep.
            }

            return fallback.Value.Create(arguments);
        };
    }

    // Any other exception may be local to this node.
    private static bool IsRejection(Exception thrown) => !PayloadSession.Rules.RefusesDomainValues && thrown.GetBaseException()
        is not (OutOfMemoryException or InsufficientExecutionStackException or IOException or TypeLoadException or MissingMemberException);

    // The compiler generates the copy constructor of a record.
    private static IEnumerable<ConstructorInfo> ConstructorsOf(Type type) =>
        type.GetConstructors(Declared).Where(static one => !one.IsDefined(typeof(CompilerGeneratedAttribute)));

    // A debug build passes the value through a local variable.
    private static bool Returns(PropertyInfo property, FieldInfo field) =>
        property.GetMethod is { } getter && MethodCode.Of(getter) is [_, var load, var next, ..] && load.Reads(field)
        && (next.Code == OpCodes.Ret || next.Code == OpCodes.Stloc_0);

    private bool Fits(ConstructorInfo constructor) => constructor.GetParameters().All(one => one.IsOptional || MemberFor(one) is not null);

    private JsonProperty? MemberFor(ParameterInfo parameter) => MemberNamed(parameter.Name ?? "") is { } member
        && (member.PropertyType!.IsAssignableTo(parameter.ParameterType) || member.PropertyType.IsAssignableFrom(parameter.ParameterType))
            ? member
            : null;

    private JsonProperty? MemberIn(FieldInfo field) => field.DeclaringType!.GetProperties(Declared).Where(one => Returns(one, field))
        .Append<MemberInfo>(field).Select(one => MemberNamed(one.Name)).FirstOrDefault(static member => member is not null);

    private JsonProperty? MemberNamed(string name) => _contract.Properties
        .Where(one => name.Equals(one.UnderlyingName, StringComparison.OrdinalIgnoreCase))
        .Append(_contract.Properties.GetClosestMatchProperty(name)).FirstOrDefault(static one => one is { Ignored: false });

    private object Create(object?[] arguments)
    {
        var type = _contract.CreatedType;
        if (PayloadSession.Rules.RefusesDomainValues)
            throw new JsonSerializationException($"{type} has no constructor that Json.NET can choose.");
        var values = new Dictionary<JsonProperty, object?>();
        foreach (var (parameter, argument) in _contract.CreatorParameters.Zip(arguments))
        {
            if (argument is not null && MemberNamed(parameter.PropertyName!) is { } member)
                values[member] = DeclaredDefaults.WithoutPlaceholder(argument);
        }

        var created = RuntimeHelpers.GetUninitializedObject(type);
        var isConstructed = TryConstruct(created, values) && _fits;
        if (!isConstructed && Array.Find(_derived, one => IsLost(one, created)) is { } lost)
        {
            throw new JsonSerializationException(
                $"No constructor of {type} accepts its stored members, and its field {lost.Name} is not stored. Mark that field "
                + "[JsonProperty], or add a constructor with [JsonConstructor] whose parameters are named like the properties.");
        }

        foreach (var (member, value) in values)
        {
            if (isConstructed || !_fields.Contains(member))
                member.ValueProvider!.SetValue(created, value);
            foreach (var field in isConstructed ? [] : _fields[member])
                field.SetValue(created, value);
        }

        return created;
    }

    /// <summary>Runs the constructor. Afterwards, the values are those that it has not reliably assigned.</summary>
    private bool TryConstruct(object created, Dictionary<JsonProperty, object?> values)
    {
        var parameters = _constructor.GetParameters();
        var arguments = Array.ConvertAll(parameters, parameter => MemberFor(parameter) is { } member
            ? values[member] = values.GetValueOrDefault(member, DeclaredDefaults.Of(parameter))
            : DeclaredDefaults.Of(parameter));
        try
        {
            _constructor.Invoke(created, BindingFlags.DoNotWrapExceptions, null, arguments, null);
        }
        catch (Exception thrown) when (IsRejection(thrown) && !(_fits && PayloadSession.Rules.IsFromClient))
        {
            // Stored data was valid under the rules of its time. A new request must meet those of today.
            return false;
        }

        foreach (var member in parameters.Where(_ => _fits).Select(MemberFor).OfType<JsonProperty>())
            values.Remove(member);
        return true;
    }

    // A constructor that lacks an argument may compute a wrong value, which only a cache can afford.
    private bool IsLost(FieldInfo field, object created) => UnsetMembers.DefaultTestOf(field.FieldType)(field.GetValue(created))
        || (!_fits && NamedInstances.FieldsOf(_contract.CreatedType).Contains(field));
}
