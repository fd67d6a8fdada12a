using Xunit;

namespace Akka.Smr.Cli.Tests.Deployment;

/// <summary>A test that is skipped, with a message, unless some programs are on PATH.</summary>
internal sealed class NeedsFactAttribute : FactAttribute
{
    private static readonly Lazy<bool> MayMount = new(static () =>
    {
        string[] arguments = ["--map-root-user", "--mount", "mount", "--bind", "/etc/hosts", "/etc/nsswitch.conf"];
        return new ProcessLauncher("unshare", arguments).Run().GetAwaiter().GetResult().ExitCode == 0;
    });

    public NeedsFactAttribute(string programs, bool soakOnly = false)
    {
        var names = programs.Split(' ');
        var missing = names.Where(static name => Programs.Find(name) is null).ToList();
        Skip = soakOnly && Soak.Seeds(regular: 0, soak: 1) == 0 ? "This test runs only with SMR_SOAK=1."
            : missing.Count > 0 ? $"Not on PATH: {string.Join(", ", missing)}. See .ci/run."
            : names.Contains("unshare") && !MayMount.Value ? "This user may not create a mount namespace, which has the test's host names."
            : null;
    }
}
