using System.Reflection;

namespace Akka.Smr.Runtime.Platforms;

/// <summary>
/// Refuses a program that was published in a way that cannot work. Akka.NET finds classes by their names in the configuration, which full
/// trimming removes. The checks of a state read the IL of its methods, which Native AOT removes.
/// </summary>
internal static class PublishingCheck
{
    // It is not a constant, so the trimmer cannot tell that the class is used.
    private static readonly string Canary = string.Join('.', typeof(PublishingCheck).Namespace, "PublishingCheck+Unreferenced");

    /// <summary>Throws <see cref="PlatformNotSupportedException"/> if this assembly was trimmed or compiled with Native AOT.</summary>
    public static void Run() => Run(typeof(PublishingCheck).Assembly.GetType(Canary)?.GetMethod("Method"));

    /// <summary>Checks a method that no code refers to. It is null if it was removed.</summary>
    public static void Run(MethodInfo? unreferenced)
    {
        if (!HasIl(unreferenced))
        {
            throw new PlatformNotSupportedException(
                "Akka.Smr cannot run in a program that is fully trimmed or compiled with Native AOT. Set PublishAot to false, in a "
                + "file-based program with \"#:property PublishAot=false\". With PublishTrimmed, set TrimMode to partial.");
        }
    }

    private static bool HasIl(MethodInfo? method)
    {
        try
        {
            return method?.GetMethodBody() is not null;
        }
        catch (Exception absent) when (absent is NotSupportedException or InvalidOperationException)
        {
            return false;
        }
    }

    private static class Unreferenced
    {
        public static int Method() => 1;
    }
}
