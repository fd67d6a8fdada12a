using System.Net;
using System.Net.Sockets;
using Xunit;

namespace Akka.Smr.Conventions.Tests.Processes;

/// <summary>Tests the launcher of the support library with shell scripts.</summary>
public sealed class ProcessLauncherTests
{
    [LinuxFact]
    public async Task Output_larger_than_both_pipes_is_complete_including_an_unfinished_line()
    {
        var result = await Shell("seq 30000 >&2; seq 30000; printf last; exit 3").Run();

        var numbers = string.Concat(Enumerable.Range(1, 30_000).Select(static number => $"{number}\n"));
        Assert.Equal((3, $"{numbers}last\n", numbers), (result.ExitCode, result.StandardOutput, result.StandardError));
        Assert.Contains("exited with 3", Assert.Throws<InvalidOperationException>(result.EnsureSuccess).Message);
    }

    [LinuxFact]
    public void Output_is_complete_as_soon_as_the_process_has_exited()
    {
        using var child = Shell("seq 30000").Start();

        Assert.True(SpinWait.SpinUntil(() => child.HasExited, Polling.DefaultTimeout));

        Assert.Equal(30_000, child.Output.Count);
    }

    [LinuxFact]
    public async Task Only_a_short_run_changes_the_settings_of_the_runtime()
    {
        const string name = "DOTNET_TC_CallCountThreshold";
        using var measured = new ProcessLauncher("printenv", name) { Environment = { [name] = "1" } }.StartForBenchmark();
        using var brief = new ProcessLauncher("printenv", name) { IsShortRun = true }.Start();

        Assert.Equal(("1", "8000"), (await measured.ReadLine(), await brief.ReadLine()));
    }

    [LinuxFact]
    public async Task Failed_waits_report_the_output()
    {
        using var child = new ProcessLauncher("cat").Start();
        child.Write("first\nsecond\n");
        Assert.Equal("second", await child.WaitForLine("sec"));

        Assert.Contains("second", (await Assert.ThrowsAsync<TimeoutException>(() => child.WaitForExit(TimeSpan.Zero))).Message);
        Assert.Contains("second", (await Assert.ThrowsAsync<TimeoutException>(() => child.ReadLine(TimeSpan.Zero))).Message);
        await child.Kill();
        child.WriteLine("lost");
        Assert.Contains("second", (await Assert.ThrowsAsync<InvalidOperationException>(() => child.WaitForLine("first"))).Message);
        Assert.Contains("second", Assert.Throws<InvalidOperationException>(child.Pause).Message);
    }

    [LinuxFact]
    public async Task Signals_pause_resume_and_end_a_process()
    {
        using var child = new ProcessLauncher("cat").Start();
        using var other = new ProcessLauncher("cat").Start();

        child.Pause();
        Assert.Contains("(cat) T", await File.ReadAllTextAsync($"/proc/{child.Id}/stat"));
        child.WriteLine("resumed");
        child.Resume();
        await child.WaitForLine("resumed");
        child.Terminate();
        other.Interrupt();

        Assert.Equal((128 + 15, 128 + 2), (await child.WaitForExit(), await other.WaitForExit()));
    }

    [LinuxFact]
    public async Task Disposal_kills_a_paused_process_and_its_descendants()
    {
        using var child = Shell("sleep 600 & echo started; wait").Start();
        await child.ReadLine();
        child.Pause();

        await child.DisposeAsync();

        // The descendant has inherited the pipes, so the output ends only with it.
        await Assert.ThrowsAsync<InvalidOperationException>(() => child.ReadLine());
        Assert.False(Directory.Exists($"/proc/{child.Id}"));
    }

    [LinuxFact]
    public async Task Free_port_can_be_bound_while_another_thread_starts_processes()
    {
        for (var round = 0; round < 20; round++)
        {
            var starting = Task.Run(() => new ProcessLauncher("true").Run());
            for (var port = 0; port < 20; port++)
            {
                using var listener = new TcpListener(IPAddress.Loopback, FreePorts.Take(1)[0]);
                listener.Start();
            }

            await starting;
        }
    }

    private static ProcessLauncher Shell(string script) => new("sh", "-c", script);
}
