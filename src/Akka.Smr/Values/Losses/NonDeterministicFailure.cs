using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Smr.Model;
using Akka.Smr.Runtime.Reflection;

namespace Akka.Smr.Values.Losses;

/// <summary>
/// Distinguishes failures that every replica has at the same command from failures that may be local to this replica: out of memory, out of
/// stack, or an assembly that is missing or has another version. After a local failure the replica must stop, because continuing would make
/// its state diverge.
/// </summary>
internal sealed class NonDeterministicFailure(Assembly machine)
{
    private const int ProbeBytes = 1 << 20;

    // Simple names of the assemblies that the state machine's assembly depends on. Computed when the first one is reported missing.
    private HashSet<string>? _needed;

    /// <summary>Returns true if an exception from a handler may be local to this replica.</summary>
    public static bool InHandler(Exception thrown) => Any(thrown, static one =>
        IsResourceException(one) || IsMissingAssembly(one) || one is TypeLoadException or MissingMemberException or TableFileException);

    /// <summary>
    /// Like <see cref="InHandler"/>, for work whose result is not in the log, such as a query. An unreadable value or a missing
    /// assembly fails only that work. Stopping would not help, and the request would be carried on to stop the next replica.
    /// </summary>
    public static bool OutsideLog(Exception thrown) => Any(thrown, static one => IsResourceException(one) || one is TableFileException);

    /// <summary>Returns true if the exception reports a lack of memory or stack, which may be temporary.</summary>
    public static bool IsResourceExhaustion(Exception thrown) => Any(thrown, IsResourceException);

    /// <summary>
    /// Returns true if an exception from deserializing a command may be local to this replica. The payload is untrusted, and it controls
    /// allocation, nesting depth and type names. If every such failure counted as local, one malicious payload would stop all replicas.
    /// This method therefore probes the replica's health, and blames the payload if the replica is healthy.
    /// </summary>
    public bool InPayload(Exception thrown, int payloadBytes) => Any(thrown, one => one switch
    {
        OutOfMemoryException => !CanAllocate(payloadBytes),
        InsufficientExecutionStackException => !RuntimeHelpers.TryEnsureSufficientExecutionStack(),
        FileNotFoundException missing => IsNeeded(missing.FileName),
        FileLoadException missing => IsNeeded(missing.FileName),
        BadImageFormatException broken => IsNeeded(broken.FileName),
        _ => false,
    });

    private static bool IsResourceException(Exception thrown) => thrown is OutOfMemoryException or InsufficientExecutionStackException;

    private static bool IsMissingAssembly(Exception thrown) =>
        thrown is BadImageFormatException or FileLoadException
            || (thrown is FileNotFoundException missing && IsAssemblyName(missing.FileName));

    // Only a file that the runtime misses has an assembly's full name. A handler that opens a file itself breaks a different rule.
    private static bool IsAssemblyName(string? name) => name is not null && name.Contains(", Version=", StringComparison.Ordinal);

    private static bool Any(Exception thrown, Func<Exception, bool> predicate)
    {
        for (Exception? one = thrown; one is not null; one = one.InnerException)
        {
            if (predicate(one) || (one is AggregateException many && many.InnerExceptions.Any(inner => Any(inner, predicate))))
                return true;
        }

        return false;
    }

    private static bool CanAllocate(int payloadBytes)
    {
        try
        {
            // Deserialized objects are larger than their serialized form, but not by more than this.
            return new byte[ProbeBytes + (16L * payloadBytes)].Length > 0;
        }
        catch (OutOfMemoryException)
        {
            return false;
        }
    }

    private bool IsNeeded(string? assembly)
    {
        if (assembly is null)
            return false;
        _needed ??= ReferencesOf(machine);
        var comma = assembly.IndexOf(',', StringComparison.Ordinal);
        return _needed.Contains(comma < 0 ? assembly : assembly[..comma]);
    }

    private static HashSet<string> ReferencesOf(Assembly root)
    {
        var names = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        var left = new Stack<Assembly>([root]);
        while (left.TryPop(out var assembly))
        {
            foreach (var reference in assembly.GetReferencedAssemblies())
            {
                if (reference.Name is { } name && names.Add(name) && Assemblies.TryLoad(reference) is { } loaded)
                    left.Push(loaded);
            }
        }

        return names;
    }
}
