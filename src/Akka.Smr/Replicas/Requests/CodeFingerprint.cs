using System.Buffers.Binary;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using Akka.Smr.Runtime.Platforms;
using Akka.Smr.Runtime.Reflection;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// Identifies the code of a state machine: its type, the numbers and switches among its arguments, the module ids of the application's
/// assemblies, and the data that its platform lacks. Other arguments count only by their type, because texts and services differ between
/// nodes.
/// </summary>
internal static class CodeFingerprint
{
    private static readonly ConditionalWeakTable<Assembly, string> Modules = [];

    public static ulong Of(Props stateMachine, PlatformData missing)
    {
        var arguments = stateMachine.Arguments.OfType<object>().ToList();
        var assemblies = arguments.Select(static argument => argument.GetType()).Concat(stateMachine.Type.GenericTypeArguments)
            .Append(stateMachine.Type).Select(static type => type.Assembly).Append(Assembly.GetEntryAssembly()).OfType<Assembly>()
            .Where(static assembly => IsApplication(assembly.GetName()));
        string?[] parts =
        [
            stateMachine.Type.ToString(),
            missing.ToString(),
            .. arguments.Select(static argument => argument is decimal or Enum or TimeSpan || argument.GetType().IsPrimitive
                ? Convert.ToString(argument, CultureInfo.InvariantCulture)
                : argument.GetType().ToString()),
            .. assemblies.Select(static assembly => Modules.GetValue(assembly, ModulesOf)),
        ];
        return BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', parts))));
    }

    /// <summary>Follows references, because the set of loaded assemblies depends on what a process has done so far.</summary>
    private static string ModulesOf(Assembly root)
    {
        List<Assembly> found = [root];
        HashSet<string?> names = [root.GetName().Name];
        for (var i = 0; i < found.Count; i++)
        {
            foreach (var name in found[i].GetReferencedAssemblies())
            {
                if (IsApplication(name) && names.Add(name.Name) && Assemblies.TryLoad(name) is { } referenced)
                    found.Add(referenced);
            }
        }

        return string.Join(' ', found.Select(static assembly => assembly.ManifestModule.ModuleVersionId));
    }

    private static bool IsApplication(AssemblyName name) =>
        name.Name?.Split('.')[0] is not ("System" or "Microsoft" or "netstandard" or "mscorlib");
}
