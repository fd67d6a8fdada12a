using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.Serialization;
using Akka.Smr.Runtime.Reflection;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Code;

/// <summary>
/// Finds the members of nested objects that their owner may assign while it is deserialized. It reads the IL of the constructors and the
/// setter that receive those objects, of the owner's callbacks, and of the application's methods that they call.
/// </summary>
internal sealed class NestedAssignments
{
    private const int MaxMethods = 256;
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private readonly List<(Type Type, string? Name)> _assigned = [];

    /// <summary>Searches the code that receives the value of one member of an owner.</summary>
    public NestedAssignments(StateMember holder, Type owner)
    {
        var (pending, seen) = (new Queue<MethodBase>(ReceiversOf(holder, owner)), new HashSet<MethodBase>());
        while (seen.Count < MaxMethods && pending.TryDequeue(out var method))
        {
            if (method.DeclaringType is not { } type || KnownTypes.IsLibrary(type) || !seen.Add(method))
                continue;
            foreach (var (code, member, _) in MethodCode.Of(method) ?? [])
            {
                // A backing field is named <Name>suffix.
                if (code == OpCodes.Stfld && !(method.IsConstructor && member!.DeclaringType == type))
                    _assigned.Add((member!.DeclaringType!, member.Name.TrimStart('<').Split('>')[0]));
                else if (member is ConstructorInfo created && (code == OpCodes.Newobj || created.DeclaringType!.IsValueType))
                    _assigned.AddRange(created.GetParameters().Select(parameter => (created.DeclaringType!, parameter.Name)));
                else if (member is MethodInfo called)
                    pending.Enqueue(called);
            }
        }
    }

    public bool Contains(Type type, StateMember member) =>
        _assigned.Exists(one => one.Type.IsAssignableFrom(type) && IsNamed(member, one.Name));

    private static bool IsNamed(StateMember member, string? name) => member.Name.Equals(name, StringComparison.OrdinalIgnoreCase);

    private static IEnumerable<MethodBase> ReceiversOf(StateMember holder, Type owner) => TypeHierarchy.Of(owner)
        .SelectMany(static level => level.GetMembers(Declared)).OfType<MethodBase>()
        .Where(method => method.IsConstructor
            ? Array.Exists(method.GetParameters(), parameter => IsNamed(holder, parameter.Name))
            : method.Name == $"set_{holder.Name}" || method.IsDefined(typeof(OnDeserializedAttribute)));
}
