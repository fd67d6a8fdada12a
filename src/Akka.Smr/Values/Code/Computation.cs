using System.Collections;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Akka.Smr.Runtime.Reflection;
using Akka.Smr.Values.Copies;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Code;

/// <summary>
/// An instance method of the application that a comparison may call on a copy, because its code shows that it only computes: it reaches no
/// I/O, clock, mutable static field, stored delegate or overridable method, and is not recursive.
/// </summary>
internal sealed class Computation
{
    private const int MaxMethods = 64;

    private static readonly Type[] ComputingTypes =
    [
        typeof(object), typeof(Math), typeof(MathF), typeof(Array), typeof(Convert), typeof(Nullable<>), typeof(IDisposable),
        typeof(StringComparer), typeof(Span<>), typeof(ReadOnlySpan<>), typeof(MemoryExtensions), typeof(DefaultInterpolatedStringHandler),
    ];

    private readonly HashSet<MethodBase> _entered = [];
    private readonly HashSet<MethodBase> _accepted = [];
    private readonly List<Instruction> _fieldAccesses = [];

    private Computation(MethodInfo method) => (Method, Parameters) = (method, method.GetParameters().Length);

    public MethodInfo Method { get; }

    public int Parameters { get; }

    /// <summary>Returns the method as a computation, or null if calling it might have an effect outside its object.</summary>
    public static Computation? Of(MethodBase method) =>
        method is MethodInfo { IsStatic: false, ContainsGenericParameters: false, ReturnType.IsByRefLike: false } callable
        && !Array.Exists(method.GetParameters(), static parameter => parameter.ParameterType.IsByRefLike)
        && new Computation(callable) is var computation && computation.Accept(method)
            ? computation
            : null;

    /// <summary>Returns true if the method, or one that it calls, reads the field.</summary>
    public bool Reads(FieldInfo field) => _fieldAccesses.Exists(access => access.Reads(field));

    /// <summary>Returns true if the method, or one that it calls, assigns the field.</summary>
    public bool Assigns(FieldInfo field) =>
        _fieldAccesses.Exists(access => access.Code == OpCodes.Stfld && access.Member!.HasSameMetadataDefinitionAs(field));

    /// <summary>Calls the method with default arguments on a deep copy. The result of a call that throws is the exception's type.</summary>
    public (object Copy, object? Result) RunOnCopy(object target)
    {
        var copy = StateCopy.Of(target)!;
        try
        {
            return (copy, Method.Invoke(copy, new object?[Parameters]));
        }
        catch (TargetInvocationException thrown) when (thrown.InnerException is { } cause and not OutOfMemoryException)
        {
            return (copy, cause.GetType());
        }
    }

    /// <summary>Returns true for a method of a library that reaches no I/O, clock or stored delegate.</summary>
    public static bool OnlyComputes(MethodBase method, Type owner) =>
        owner.Namespace is "System.Linq" or "System.Text" or "System.Globalization" or "System.Collections" or "System.Collections.Generic"
            or "System.Collections.Immutable" or "System.Collections.Frozen" or "System.Collections.ObjectModel"
        || ComputingTypes.Contains(KnownTypes.DefinitionOf(owner) ?? owner)
        || owner.IsAssignableTo(typeof(ITuple)) || owner.IsAssignableTo(typeof(Exception))
        || (owner.IsAssignableTo(typeof(Delegate)) && method.IsConstructor)
        || (KnownTypes.IsScalar(owner) && method.Name is not ("get_Now" or "get_UtcNow" or "get_Today" or "NewGuid" or "CreateVersion7"));

    // The compiler caches lambdas in static fields.
    private static bool IsHarmless(FieldInfo shared) => shared.DeclaringType!.IsDefined(typeof(CompilerGeneratedAttribute))
        || (shared.IsInitOnly && (KnownTypes.IsLibrary(shared.DeclaringType!) || TypeModel.Of(shared.FieldType).CopyPlan.IsImmutable));

    private bool Accept(MethodBase method)
    {
        if (_accepted.Contains(method))
            return true;
        if (!_entered.Add(method) || _entered.Count > MaxMethods || MethodCode.Of(method) is not { } code)
            return false;

        // With arguments that no caller would pass, a loop other than foreach may never end.
        var mayNotEnd = Parameters > 0 && method.GetParameters().Length > 0
            && code.Count(static one => one.IsBackwardBranch) > code.Count(static one => one.Member?.Name == nameof(IEnumerator.MoveNext));
        _fieldAccesses.AddRange(code.Where(static one => one.Member is FieldInfo));
        return !mayNotEnd && code.TrueForAll(Accept) && _accepted.Add(method);
    }

    private bool Accept(Instruction instruction) => instruction.Member switch
    {
        FieldInfo { IsStatic: true } shared => IsHarmless(shared),
        MethodBase { DeclaringType: { } owner } called when KnownTypes.IsLibrary(owner) => OnlyComputes(called, owner),
        MethodBase called => called is not { IsVirtual: true, IsFinal: false } && Accept(called),
        _ => instruction.Code != OpCodes.Calli,
    };
}
