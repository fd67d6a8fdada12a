using Akka.Smr.Cli;
using Akka.Smr.Cli.Output;

return await SmrTool.Run(args, Terminal.OfProcess(), CancellationToken.None);
