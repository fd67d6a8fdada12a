using System.CommandLine;
using Akka.Smr.Cli.Output;

namespace Akka.Smr.Cli.Commands;

/// <summary>Creates commands, and converts their failures to messages and exit codes.</summary>
internal sealed class Verbs(Terminal terminal)
{
    public GlobalOptions Options { get; } = new();

    public Command Create(string name, string description, IEnumerable<Symbol> parameters, Func<Invocation, Task> run)
    {
        var command = new Command(name, description);
        foreach (var parameter in parameters)
        {
            if (parameter is Argument argument)
                command.Arguments.Add(argument);
            else
                command.Options.Add((Option)parameter);
        }

        command.SetAction(async (parsed, cancellationToken) => (int)await Run(parsed, run, cancellationToken));
        return command;
    }

    private async Task<ExitCode> Run(ParseResult parsed, Func<Invocation, Task> run, CancellationToken cancellationToken)
    {
        using var call = new Invocation(parsed, Options, terminal, cancellationToken);
        try
        {
            await run(call);
            return call.Result;
        }
        catch (CommandException failure)
        {
            return call.Printer.Report(failure);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return call.Printer.Report(new(ExitCode.Interrupted, "Interrupted. A change that was already requested continues."));
        }
        catch (InvalidDataException corrupt)
        {
            return call.Printer.Report(new(ExitCode.Unhealthy, corrupt.Message));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return call.Printer.Report(new(ExitCode.Refused, failure.Message));
        }
    }
}
