using Akka.Smr.Benchmarks.Aging;

/// <summary>The runtime calls this class, which must have no namespace, in a process whose DOTNET_STARTUP_HOOKS names this file.</summary>
internal static class StartupHook
{
    public static void Initialize() => AgingAgent.Attach();
}
