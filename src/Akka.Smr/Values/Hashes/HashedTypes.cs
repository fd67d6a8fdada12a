using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Smr.Runtime.Reflection;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Types;
using Newtonsoft.Json;

namespace Akka.Smr.Values.Hashes;

/// <summary>Records at which position a <see cref="FullFingerprint"/> has last met each type, and hashes their declarations.</summary>
internal sealed class HashedTypes(JsonSerializer? json)
{
    private static readonly ConditionalWeakTable<Assembly, ILookup<uint, Type>> ByName = [];

    private readonly Dictionary<TypeModel, HashedType> _types = [];
    private readonly List<HashedType> _all = [];
    private readonly HashSet<TypeModel> _counted = [];
    private ulong _declarations;

    /// <summary>True if a deployment can rename a type without declaring it.</summary>
    public bool AllowsUndeclaredRenames { get; } = json?.SerializationBinder is not UserTypeNames { HasUserBinder: false };

    public HashedType Of(TypeModel model)
    {
        if (!_types.TryGetValue(model, out var type))
            _all.Add(_types[model] = type = new HashedType(model, json));
        return type;
    }

    public HashedType[] MetAfter(long position) => [.. _all.Where(type => type.MetAt > position)];

    /// <summary>Sums the shapes of the types that were met after a position, and of all types that they declare.</summary>
    public ulong ShapeAfter(long position)
    {
        var (storedForms, hasOtherTypes) = (0UL, false);
        foreach (var type in _all)
        {
            var isMet = type.MetAt > position;
            (hasOtherTypes, type.IsInShape) = (hasOtherTypes || isMet != type.IsInShape, isMet);
            storedForms += isMet ? type.StoredFormShape : 0;
        }

        return storedForms + (hasOtherTypes ? _declarations = SumDeclarations() : _declarations);
    }

    /// <summary>Returns true if an assembly of the state's types has a type with a stored name.</summary>
    public bool IsDeclared(uint name) => _all.Exists(type =>
        type.Model is { FingerprintPlan.HasShape: true, Type.IsEnum: false } && TypesByName(type.Model.Type.Assembly).Contains(name));

    /// <summary>Returns an assembly's types by <see cref="HashedType.StoredNameOf"/>.</summary>
    public static ILookup<uint, Type> TypesByName(Assembly assembly) =>
        ByName.GetValue(assembly, static one => Assemblies.TypesOf(one).ToLookup(HashedType.StoredNameOf));

    private ulong SumDeclarations()
    {
        var sum = 0UL;
        _counted.Clear();
        for (var i = 0; i < _all.Count; i++)
        {
            if (!_all[i].IsInShape)
                continue;
            foreach (var declared in _all[i].Model.FingerprintPlan.Reachable.Types)
                sum += declared.FingerprintPlan.HasShape && _counted.Add(declared) ? Of(declared).Shape : 0;
        }

        return sum;
    }
}
