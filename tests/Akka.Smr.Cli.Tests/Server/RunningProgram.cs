namespace Akka.Smr.Cli.Tests.Server;

/// <summary>Starts the tool or one of its clients, with some environment variables.</summary>
internal static class RunningProgram
{
    public static ChildProcess Smr(string[] arguments, params (string, string)[] variables) =>
        Start("dotnet", [Tool.Built("src", "Akka.Smr.Cli"), .. arguments], variables);

    public static ChildProcess Start(string program, string[] arguments, params (string Name, string Value)[] variables)
    {
        var launcher = new ProcessLauncher(program, arguments) { IsShortRun = true };
        foreach (var (name, value) in variables)
            launcher.Environment[name] = value;
        return launcher.Start();
    }
}
