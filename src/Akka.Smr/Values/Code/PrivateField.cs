using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Smr.Runtime.Reflection;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Code;

/// <summary>Decides from the methods that use a non-public field whether losing its value matters.</summary>
internal sealed class PrivateField(StateMember member)
{
    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly string[] LookupCalls = ["Contains", "ContainsKey", "TryGetValue", "GetValueOrDefault", "get_Item", "get_Count"];

    private readonly FieldInfo _field = member.Field;
    private readonly Type _owner = member.Field.DeclaringType!;
    private object? _isRunning;

    /// <summary>True for a <see cref="RunningValue"/>.</summary>
    public bool IsRunning => (bool)(_isRunning ??= !KnownTypes.IsLibrary(_owner) && member.Model.Kind switch
    {
        TypeKind.Scalar => RunningValue.IsIn(_field, CodeOf(MethodsOf(_owner)))
            || CodeOf(Getters).Any(code => RunningValue.Latches(_field, code)),
        TypeKind.Collection => CodeOf(Getters).Any(code => RunningValue.Accumulates(_field, code)),
        _ => false,
    });

    /// <summary>True if JSON has the value: the field is marked for that, or a stored property merely returns it.</summary>
    public bool IsStored => member.Declaration.CustomAttributes.Any(static mark =>
            mark.AttributeType.Name is "JsonPropertyAttribute" or "JsonIncludeAttribute")
        || Array.Exists(_owner.GetProperties(Declared), IsStoredBy);

    /// <summary>True if every method that reads the field can also fill it, and assigns no public member.</summary>
    public bool IsFilledOnUse => Fillers.Length > 0;

    /// <summary>The public methods with parameters that read this read-only field and cannot fill it, ordered by name.</summary>
    public string[] Lookups => field ??= !_field.IsInitOnly || KnownTypes.IsLibrary(_owner)
        ? []
        : [.. _owner.GetMethods(Declared).Where(IsLookup).Select(static method => method.Name).Order(StringComparer.Ordinal)];

    private IEnumerable<MethodInfo> Getters => _owner.GetMethods(Declared)
        .Where(static method => method.IsPublic && method.ReturnType != typeof(void) && method.GetParameters() is []);

    private Computation[] Fillers => field ??= FindFillers();

    private (string Name, Computation Getter)[] Views => field ??= [.. FindViews()];

    /// <summary>
    /// Returns true if the field is a cache: each method that reads it gives the same result for both objects, and leaves them equal.
    /// </summary>
    public bool IsCacheIn(object original, object readBack) => IsFilledOnUse && Array.TrueForAll(Fillers, filler =>
    {
        // One set of arguments says nothing about the others, unless the call builds the missing object again.
        if (filler.Parameters > 0 && (member.Model.Kind == TypeKind.Scalar || member.Get(readBack) is not null))
            return false;
        var (before, after) = (filler.RunOnCopy(original), filler.RunOnCopy(readBack));
        return AreEqual(before.Result, after.Result) && AreEqual(before.Copy, after.Copy)
            && (filler.Parameters == 0 || AreEqual(member.Get(original), member.Get(after.Copy)))
            && AssignedBy(filler).All(assigned => AreEqual(assigned.Get(before.Copy), assigned.Get(after.Copy)));
    });

    /// <summary>Returns the name of a public property or method that reads the field and differs between the objects, or null.</summary>
    public string? ChangedView(object original, object readBack) => Array.Find(
        Views,
        view => Compare(view.Getter.RunOnCopy(original).Result, view.Getter.RunOnCopy(readBack).Result) is { IsPrivate: false }).Name;

    private static bool AreEqual(object? left, object? right) => Compare(left, right) is null;

    private static StateLoss? Compare(object? left, object? right) => StateComparison.Find(left, right, ComparisonRule.WithoutCaches);

    private static IEnumerable<MethodInfo> MethodsOf(Type type) =>
        type.GetMethods(Declared).Concat(type.GetNestedTypes(Declared).SelectMany(MethodsOf));

    private static IEnumerable<List<Instruction>> CodeOf(IEnumerable<MethodInfo> methods) =>
        methods.Where(static method => !IsGenerated(method)).Select(MethodCode.Of).OfType<List<Instruction>>();

    private static bool IsGenerated(MethodBase method) => method.IsDefined(typeof(CompilerGeneratedAttribute));

    private bool IsLookup(MethodInfo method) => method is { IsPublic: true, Name: not nameof(Equals) } && !IsGenerated(method)
        && method.ReturnType != typeof(void) && method.GetParameters() is not []
        && MethodCode.Of(method) is { } code && code.Exists(one => one.Reads(_field))
        && (member.Model.Kind == TypeKind.Scalar || (member.Model.Kind == TypeKind.Collection && !member.Type.IsArray
            && code.TrueForAll(static one => one.Member is not MethodBase called || LookupCalls.Contains(called.Name))));

    private bool IsStoredBy(PropertyInfo property) =>
        property.GetMethod is { IsPublic: true } getter && !IsGenerated(getter) && !StateMember.IsMarked(property)
        && MethodCode.Of(getter)?.FindAll(static one => one.Member is not null) is [var only] && only.Reads(_field)
        && (property.CanWrite || _owner.GetConstructors().SelectMany(static one => one.GetParameters())
            .Any(parameter => property.Name.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase)));

    private IEnumerable<StateMember> AssignedBy(Computation filler) =>
        TypeModel.Of(_owner).Content.Where(other => filler.Assigns(other.Field));

    private Computation[] FindFillers()
    {
        // Any code may read a field that is internal or protected.
        if (!_field.IsPrivate || _field.IsInitOnly || KnownTypes.IsLibrary(_owner))
            return [];

        // The generated members of a record read all its fields. A constructor that copies the field may store it elsewhere.
        var readers = MethodsOf(_owner).Concat<MethodBase>(_owner.GetConstructors(Declared))
            .Where(static method => !method.IsAbstract
                && !(IsGenerated(method) && (method.IsConstructor || method.Name is nameof(Equals) or nameof(GetHashCode))))
            .Where(method => MethodCode.Of(method)?.Exists(instruction => instruction.Reads(_field)) != false).ToList();
        Computation[] fillers =
        [
            .. readers.Where(reader => reader.DeclaringType == _owner).Select(Computation.Of).OfType<Computation>()
                .Where(reader => reader.Assigns(_field) && !AssignedBy(reader).Any(static assigned => assigned.IsPublic)),
        ];
        return fillers.Length == readers.Count ? fillers : [];
    }

    // The order is fixed, because replicas must name the same member.
    private IEnumerable<(string Name, Computation Getter)> FindViews()
    {
        if (KnownTypes.IsLibrary(_owner))
            yield break;
        var properties = _owner.GetProperties(Declared);
        foreach (var method in _owner.GetMethods(Declared).OrderBy(static method => method.Name, StringComparer.Ordinal))
        {
            var property = Array.Find(properties, each => each.GetMethod == method);
            var isView = method.IsPublic && !IsGenerated(method) && method.ReturnType != typeof(void)
                && method.GetBaseDefinition().DeclaringType != typeof(object) && (property is null || !StateMember.IsMarked(property));
            if (isView && Computation.Of(method) is { Parameters: 0 } getter && getter.Reads(_field))
                yield return (property?.Name ?? $"{method.Name}()", getter);
        }
    }
}
